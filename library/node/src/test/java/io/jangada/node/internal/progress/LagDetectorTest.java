package io.jangada.node.internal.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LagDetectorTest {
    private final LagDetector lag = new LagDetector(100);

    private static final ServerId SELF = new ServerId(1);
    private static final ServerId OTHER = new ServerId(2);

    private boolean update(
            long now, @Nullable ServerId leader, long lastApplied, long durableTerm) {
        Standing standing = SELF.equals(leader) ? Standing.LEADER : Standing.FOLLOWER;
        Status status = new Status(SELF, standing, 2, leader, 1, 0, 9, 9, 9, lastApplied);
        return lag.update(now, status, durableTerm, true);
    }

    private boolean update(long now, long lastApplied) {
        return update(now, OTHER, lastApplied, 2);
    }

    @Test
    void lagsWhenCommittedEntryIsUnappliedForElectionTimeout() {
        lag.observeLeaderCommit(7);
        assertThat(update(1, 6)).isFalse();
        assertThat(update(100, 6)).isFalse();
        assertThat(update(101, 6)).isTrue();
        assertThat(lag.isLagging()).isTrue();
        assertThat(update(102, 7)).isFalse();
        assertThat(lag.isLagging()).isFalse();
    }

    @Test
    void smallConstantDelayIsNotLag() {
        for (int now = 1; now < 1_000; now++) {
            lag.observeLeaderCommit(now);
            assertThat(update(now, Math.max(0, now - 50))).isFalse();
        }
    }

    @Test
    void lagsWhenTermIsNotDurable() {
        assertThat(update(1, 0)).isFalse();
        assertThat(update(100, OTHER, 0, 1)).isFalse();
        assertThat(update(101, OTHER, 0, 1)).isTrue();
        assertThat(update(102, 0)).isFalse();
    }

    private void receive(long now, int bytes) {
        Bytes command = Bytes.owned(new byte[bytes]);
        lag.observeTraffic(now, EntryCodec.encode(new ProposalId(OTHER, 1, 1), command).size());
    }

    private void beginBurst(long commitIndex) {
        receive(0, 300 << 10);
        receive(0, 300 << 10);
        lag.observeLeaderCommit(commitIndex);
        assertThat(update(0, 0)).isFalse();
    }

    @Test
    void burstMayTakeFiveTimeouts() {
        beginBurst(40);
        assertThat(update(250, 1)).isFalse();
        assertThat(update(499, 1)).isFalse();
        assertThat(update(500, 2)).isTrue();
    }

    @Test
    void stallInBurstIsLagUntilFollowerCatchesUpInTime() {
        beginBurst(40);
        assertThat(update(299, 0)).isFalse();
        assertThat(update(300, 0)).isTrue();
        assertThat(update(301, 1)).isTrue();
        lag.observeLeaderCommit(80);
        assertThat(update(302, 40)).isFalse();
        assertThat(update(402, 79)).isTrue();
        assertThat(update(403, 80)).isFalse();
        lag.observeLeaderCommit(120);
        assertThat(update(404, 80)).isFalse();
        assertThat(update(604, 81)).isFalse();
    }

    @Test
    void burstDoesNotExcuseLongBacklog() {
        beginBurst(1025);
        assertThat(update(100, 1)).isFalse();
        lag.observeLeaderCommit(1026);
        assertThat(update(101, 1)).isTrue();
    }

    @Test
    void burstDoesNotExcuseTermThatIsNotDurable() {
        beginBurst(40);
        assertThat(update(100, OTHER, 1, 1)).isTrue();
    }

    @Test
    void pastBurstAndLightTrafficExcuseNothing() {
        beginBurst(40);
        receive(400, 300 << 10);
        receive(500, 300 << 10);
        lag.observeLeaderCommit(42);
        assertThat(update(500, 40)).isFalse();
        assertThat(update(600, 41)).isTrue();
    }

    @Test
    void leaderAndLeaderlessMemberNeverLag() {
        lag.observeLeaderCommit(7);
        assertThat(update(1, 6)).isFalse();
        assertThat(update(500, SELF, 6, 2)).isFalse();
        assertThat(update(1_000, null, 6, 2)).isFalse();
        assertThat(update(1_099, 6)).isFalse();
        assertThat(update(1_100, 6)).isTrue();
    }
}
