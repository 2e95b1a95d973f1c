package io.jangada.testing;

import java.time.Duration;

/** For tests that have to wait until a timeout of the product expires. */
public final class Timeouts {
    private static final int SHORT_DIVISOR = 10;

    private Timeouts() {}

    /** Sets up everything that it needs, so that it can run twice. */
    public interface Scenario {
        void run(Duration timeout) throws Exception;
    }

    /**
     * Runs {@code scenario} with a tenth of the timeout, which is enough unless the machine is
     * busy. If an assertion fails, a second run with the whole timeout decides. The scenario must
     * assert what happened before the timeout, or it would pass because nothing had time to happen.
     */
    public static void shortThenGenerous(Duration generous, Scenario scenario) throws Exception {
        try {
            scenario.run(generous.dividedBy(SHORT_DIVISOR));
        } catch (AssertionError _) {
            scenario.run(generous);
        }
    }
}
