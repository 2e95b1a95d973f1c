package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Tests the timers in isolation. */
final class RaftTimersTest {
    private static final Settings SETTINGS = Settings.of(100, 1000);
    private static final long MILLISECOND = 1_000_000;

    private final List<Long> drawn = new ArrayList<>();

    private RaftTimers timers() {
        RaftTimers timers =
                new RaftTimers(
                        SETTINGS,
                        (min, max) -> {
                            long time = min + (max - min) / 4 * drawn.size();
                            drawn.add(time);
                            return time;
                        },
                        3);
        timers.restartElection();
        return timers;
    }

    private static void tickTo(RaftTimers timers, long milliseconds) {
        timers.advance(-50_000 * MILLISECOND + milliseconds * MILLISECOND);
    }

    @Test
    void noTimerExpiresBeforeOrAtTheFirstTick() {
        RaftTimers timers = timers();
        assertThat(timers.isElectionDue()).isFalse();
        tickTo(timers, 7_000);
        assertThat(timers.isElectionDue()).isFalse();
        assertThat(timers.isLeaderSilent()).isFalse();
        assertThat(timers.pollHeartbeat()).isFalse();
    }

    @Test
    void theElectionTimeoutIsDrawnAgainAtEveryReset() {
        RaftTimers timers = timers();
        tickTo(timers, 0);
        tickTo(timers, 999);
        assertThat(timers.isElectionDue()).isFalse();
        tickTo(timers, 1000);
        assertThat(timers.isElectionDue()).isTrue();
        timers.onLeaderContact();
        tickTo(timers, 2249);
        assertThat(timers.isLeaderSilent()).isTrue();
        assertThat(timers.isElectionDue()).isFalse();
        tickTo(timers, 2250);
        assertThat(timers.isElectionDue()).isTrue();
        assertThat(drawn).hasSize(2);
    }

    @Test
    void missedHeartbeatIntervalsAreSkipped() {
        RaftTimers timers = timers();
        tickTo(timers, 0);
        tickTo(timers, 950);
        assertThat(timers.pollHeartbeat()).isTrue();
        assertThat(timers.pollHeartbeat()).isFalse();
        tickTo(timers, 1049);
        assertThat(timers.pollHeartbeat()).isFalse();
        tickTo(timers, 1050);
        assertThat(timers.pollHeartbeat()).isTrue();
    }

    @Test
    void aQuorumIsSilentWhenTooFewWereHeardWithinOneElectionTimeout() {
        Quorum quorum = new Quorum(Members.of(new ServerId(1), new ServerId(2), new ServerId(3)));
        RaftTimers timers = timers();
        tickTo(timers, 0);
        timers.onBecomeLeader();
        tickTo(timers, 500);
        timers.recordResponse(2);
        tickTo(timers, 1499);
        assertThat(timers.isQuorumSilent(quorum, 0)).isFalse();
        tickTo(timers, 1500);
        assertThat(timers.isQuorumSilent(quorum, 0)).isTrue();
        timers.recordResponse(1);
        assertThat(timers.isQuorumSilent(quorum, 0)).isFalse();
    }

    @Test
    void rejectsTimeThatGoesBackwards() {
        RaftTimers timers = timers();
        tickTo(timers, 10);
        tickTo(timers, 20);
        assertThatThrownBy(() -> tickTo(timers, 19)).isInstanceOf(IllegalStateException.class);
    }
}
