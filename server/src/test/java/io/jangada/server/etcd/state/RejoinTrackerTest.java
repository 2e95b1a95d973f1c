package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Readiness.Cause;

import org.junit.jupiter.api.Test;

final class RejoinTrackerTest {
    private final RejoinTracker tracker = new RejoinTracker();

    private boolean observe(Cause cause, boolean starting, long nowNanos) {
        tracker.observe(cause, starting, nowNanos);
        return tracker.isRejoining();
    }

    @Test
    void endsWithAQuickCatchUp() {
        assertThat(observe(Cause.NO_LEADER, false, 0)).isFalse();
        assertThat(observe(Cause.CATCHING_UP, false, 1)).as("as the leader").isFalse();
        assertThat(observe(Cause.CATCHING_UP, true, 2)).isTrue();
        assertThat(observe(Cause.NONE, false, 3)).isFalse();
        assertThat(observe(Cause.BEHIND, false, 4)).isFalse();
    }

    @Test
    void includesTheWarmUpOfAMemberThatLaggedAtItsStart() {
        assertThat(observe(Cause.BEHIND, true, 0)).isTrue();
        assertThat(observe(Cause.NO_LEADER, false, 1)).isFalse();
        assertThat(observe(Cause.BEHIND, false, RejoinTracker.WARM_UP_NANOS - 1)).isTrue();
        assertThat(observe(Cause.BEHIND, false, RejoinTracker.WARM_UP_NANOS)).isFalse();
    }
}
