package io.jangada.e2e.failover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Injects partitions, kills, pauses, failing and slow disks and clock jumps in an order that a seed
 * determines. The system property {@code it.minutes} sets the duration (default 5).
 */
@Tag("slow")
final class RandomFaultsSoakIT {
    /**
     * The default duration, and the longest run of one cluster, so that its history stays small
     * enough to check.
     */
    private static final int MINUTES = 5;

    private static final long HEALED_MILLIS = 10_000;

    @Test
    void staysLinearizableAndRecoversUnderRandomFaults() throws IOException {
        long seed = Long.getLong("it.seed", System.nanoTime());
        int minutes = Integer.getInteger("it.minutes", MINUTES);
        Map<String, Long> counts = new TreeMap<>(Map.of("minutes", (long) minutes));
        for (int left = minutes; left > 0; left -= MINUTES) {
            Duration limit = Duration.ofMinutes(Math.min(left, MINUTES));
            new RandomFaultsScenario().run(seed++, limit, counts);
        }
        assertThat(counts.get(ProcessFaultInjector.RECOVERY_MILLIS_KEY))
                .isLessThanOrEqualTo(HEALED_MILLIS);
        System.out.println(counts);
    }
}
