package io.jangada.bench.cluster;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for a condition, with a timeout. */
public final class Polling {
    private static final long DEFAULT_TIMEOUT_SECONDS = 60;
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private Polling() {}

    /**
     * Returns the first value that {@code probe} yields; after a minute, throws with the message
     * {@code failureMessage}.
     */
    public static <T> T until(String failureMessage, Supplier<Optional<T>> probe) {
        return until(failureMessage, DEFAULT_TIMEOUT_SECONDS, probe);
    }

    /** As above, with a timeout of {@code timeoutSeconds}. */
    static <T> T until(String failureMessage, long timeoutSeconds, Supplier<Optional<T>> probe) {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
            Optional<T> found = probe.get();
            if (found.isPresent()) {
                return found.get();
            }
            LockSupport.parkNanos(INTERVAL_NANOS);
        }
        throw new IllegalStateException(failureMessage + " within " + timeoutSeconds + " seconds");
    }

    /** Waits for at most a minute until {@code condition} holds. */
    public static void untilTrue(String failureMessage, BooleanSupplier condition) {
        untilTrue(failureMessage, DEFAULT_TIMEOUT_SECONDS, condition);
    }

    public static void untilTrue(String failureMessage, long seconds, BooleanSupplier condition) {
        until(
                failureMessage,
                seconds,
                () -> Optional.of(condition.getAsBoolean()).filter(is -> is));
    }
}
