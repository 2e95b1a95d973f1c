package io.jangada.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The watch thread's pause at low and high fan-out. */
final class WatchFanOutDelayTest {
    private static final long MILLISECOND = 1_000_000;

    @Test
    void lowFanOutHasNoPause() {
        assertThat(WatchFanOutDelay.pauseNanos(10)).isZero();
        assertThat(WatchFanOutDelay.pauseNanos(11)).isPositive();
    }

    @Test
    void pauseGrowsWithFanOutUpToItsLimit() {
        assertThat(WatchFanOutDelay.pauseNanos(1000)).isEqualTo(12 * MILLISECOND);
        assertThat(WatchFanOutDelay.pauseNanos(1_000_000)).isEqualTo(25 * MILLISECOND);
    }
}
