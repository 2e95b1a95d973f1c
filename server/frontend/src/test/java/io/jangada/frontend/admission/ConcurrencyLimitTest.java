package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** How the concurrency limit follows event loop lag. */
class ConcurrencyLimitTest {
    private static final long ON_TIME = ConcurrencyLimit.LAG_THRESHOLD_NANOS;
    private static final long LATE = ConcurrencyLimit.LAG_THRESHOLD_NANOS + 1;
    private static final long VERY_LATE = 4 * ConcurrencyLimit.LAG_THRESHOLD_NANOS + 1;

    private final ConcurrencyLimit limit = new ConcurrencyLimit();

    @Test
    void staysAtMaximumWithoutLag() {
        for (int i = 0; i < 100; i++) {
            assertThat(limit.update(ON_TIME, ConcurrencyLimit.MAX)).isEqualTo(ConcurrencyLimit.MAX);
        }
    }

    @Test
    void recoversQuicklyFromSinglePause() {
        assertThat(limit.update(VERY_LATE, 10)).isEqualTo(ConcurrencyLimit.MAX / 4);
        assertThat(limit.update(0, 10)).isEqualTo(ConcurrencyLimit.MAX / 2);
        assertThat(limit.update(0, 10)).isEqualTo(ConcurrencyLimit.MAX);
    }

    @Test
    void fallsFasterWithHigherLag() {
        assertThat(samplesUntilMinimum(LATE)).isEqualTo(18);
        assertThat(samplesUntilMinimum(2 * ConcurrencyLimit.LAG_THRESHOLD_NANOS + 1)).isEqualTo(9);
        assertThat(samplesUntilMinimum(VERY_LATE)).isEqualTo(5);
    }

    @Test
    void neverFallsBelowMinimum() {
        for (int i = 0; i < 1000; i++) {
            limit.update(VERY_LATE, 0);
        }
        assertThat(limit.update(VERY_LATE, 0)).isEqualTo(ConcurrencyLimit.MIN);
    }

    @Test
    void risesByOneTenthWhenInUseAndDoublesOtherwise() {
        for (int i = 0; i < 5; i++) {
            limit.update(VERY_LATE, 0);
        }

        assertThat(limit.update(0, ConcurrencyLimit.MIN)).isEqualTo(ConcurrencyLimit.MIN + 8);
        assertThat(limit.update(0, 0)).isEqualTo(80);
        assertThat(limit.update(0, 40)).isEqualTo(88);
        assertThat(limit.update(0, 43)).isEqualTo(176);
        assertThat(limit.update(0, 88)).isEqualTo(193);
    }

    private static int samplesUntilMinimum(long lag) {
        ConcurrencyLimit fresh = new ConcurrencyLimit();
        int samples = 1;
        while (fresh.update(lag, 0) > ConcurrencyLimit.MIN) {
            samples++;
        }
        return samples;
    }
}
