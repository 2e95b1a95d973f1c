package io.jangada.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The watch thread's pause at low and high fan-out. */
final class WatchFanOutDelayTest {
    private static final long MILLISECOND = 1_000_000;

    @Test
    void lowFanOutHasNoPause() {
        assertThat(WatchFanOutDelay.pauseNanos(10, 2)).isZero();
        assertThat(WatchFanOutDelay.pauseNanos(11, 2)).isPositive();
    }

    @Test
    void loneChangeHasNoPauseAtAnyFanOut() {
        assertThat(WatchFanOutDelay.pauseNanos(1_000_000, 1)).isZero();
    }

    @Test
    void pauseGrowsWithFanOutUpToItsLimit() {
        assertThat(WatchFanOutDelay.pauseNanos(1000, 2)).isEqualTo(12 * MILLISECOND);
        assertThat(WatchFanOutDelay.pauseNanos(1_000_000, 2)).isEqualTo(25 * MILLISECOND);
    }
}
