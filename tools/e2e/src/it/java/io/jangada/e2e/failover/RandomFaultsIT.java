package io.jangada.e2e.failover;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.TreeMap;

/** A short run of random faults of all kinds. */
@Tag("slow")
final class RandomFaultsIT {
    private static final Duration DURATION = Duration.ofSeconds(20);
    private static final long SEED = 28;

    @Test
    void staysLinearizableUnderRandomFaults() throws IOException {
        new RandomFaultsScenario().run(SEED, DURATION, new TreeMap<>());
    }
}
