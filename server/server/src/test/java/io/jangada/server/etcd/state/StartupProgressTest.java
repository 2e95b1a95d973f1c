package io.jangada.server.etcd.state;

import static io.jangada.server.etcd.state.StartupProgress.STALL_NANOS;
import static io.jangada.server.etcd.state.StartupProgress.TOTAL_NANOS_MAX;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StartupProgressTest {
    private static final long START_NANOS = 100 * TOTAL_NANOS_MAX;

    private final StartupProgress progress = new StartupProgress();

    private boolean observe(boolean serves, long position, long elapsedNanos) {
        progress.observe(serves, position, START_NANOS + elapsedNanos);
        return progress.isStarting();
    }

    @Test
    void endsForGoodWhenTheMemberServes() {
        assertThat(observe(false, 0, 0)).isTrue();
        assertThat(observe(true, 1, 1)).isFalse();
        assertThat(observe(false, 2, 2)).isFalse();
    }

    @Test
    void endsWhenTheMemberStalls() {
        assertThat(observe(false, 7, 0)).isTrue();
        assertThat(observe(false, 8, STALL_NANOS)).isTrue();
        assertThat(observe(false, 8, 2 * STALL_NANOS - 1)).isTrue();
        assertThat(observe(false, 8, 2 * STALL_NANOS)).isFalse();
    }

    @Test
    void endsAtItsLimitDespiteProgress() {
        assertThat(observe(false, 0, 0)).isTrue();
        assertThat(observe(false, 1, TOTAL_NANOS_MAX - 1)).isTrue();
        assertThat(observe(false, 2, TOTAL_NANOS_MAX)).isFalse();
    }
}
