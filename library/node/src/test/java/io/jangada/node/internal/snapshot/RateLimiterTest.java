package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private static final long MS = 1_000_000;

    /** Returns the amount admitted for a caller that always has work. */
    private static long admitted(RateLimiter limiter, long from, long to, long each) {
        long admitted = 0;
        for (long now = from; now < to; now += MS) {
            while (limiter.refillAndCheck(now)) {
                limiter.consume(each);
                admitted += each;
            }
        }
        return admitted;
    }

    @Test
    void holdsRateInLongRun() {
        long admitted = admitted(new RateLimiter(1_000_000), 5 * MS, 10_005 * MS, 1000);

        assertThat(admitted).isBetween(9_900_000L, 10_200_000L);
    }

    @Test
    void holdsRateForOperationsLargerThanBurst() {
        long admitted = admitted(new RateLimiter(1_000_000), 0, 100_000 * MS, 5_000_000);

        assertThat(admitted).isBetween(95_000_000L, 105_000_000L);
    }

    @Test
    void savesUpAtMostOneTenthOfSecond() {
        RateLimiter limiter = new RateLimiter(1_000_000);
        assertThat(limiter.refillAndCheck(0)).isTrue();

        assertThat(admitted(limiter, 60_000 * MS, 60_001 * MS, 1000)).isEqualTo(100_000);
    }
}
