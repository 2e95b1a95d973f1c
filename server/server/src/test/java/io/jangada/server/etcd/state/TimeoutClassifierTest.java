package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

/** Which of etcd's errors a timed-out proposal gets. */
final class TimeoutClassifierTest {
    private static final ServerId A = new ServerId(1);
    private static final ServerId B = new ServerId(2);
    private static final ServerId C = new ServerId(3);
    private static final long START_NANOS = 42;

    @Test
    void reportsPlainTimeoutWithoutLeader() {
        assertThat(classify(status(1, B), status(2, null), B, C)).isEqualTo(EtcdError.TIMED_OUT);
        assertThat(classify(status(1, null), status(1, null))).isEqualTo(EtcdError.TIMED_OUT);
    }

    @Test
    void reportsLeaderFailureAfterLeaderChange() {
        assertThat(classify(status(1, B), status(2, C), B, C)).isEqualTo(EtcdError.LEADER_FAILED);
        assertThat(classify(status(1, B), status(2, B), B, C)).isEqualTo(EtcdError.LEADER_FAILED);
        assertThat(classify(status(1, null), status(1, B), B, C))
                .isEqualTo(EtcdError.LEADER_FAILED);
        assertThat(classify(status(1, B), status(2, A))).isEqualTo(EtcdError.LEADER_FAILED);
        assertThat(EtcdError.LEADER_FAILED.exception())
                .hasMessage(
                        "UNAVAILABLE: etcdserver: request timed out, possibly due to previous"
                                + " leader failure");
    }

    @Test
    void followerReportsLostConnectionToLeader() {
        assertThat(classify(status(1, B), status(1, B), B)).isEqualTo(EtcdError.TIMED_OUT);
        assertThat(classify(status(1, B), status(1, B), C)).isEqualTo(EtcdError.CONNECTION_LOST);
        assertThat(EtcdError.CONNECTION_LOST.exception())
                .hasMessage(
                        "UNAVAILABLE: etcdserver: request timed out, possibly due to connection"
                                + " lost");
    }

    @Test
    void leaderReportsLostConnectionToQuorum() {
        assertThat(classify(status(1, A), status(1, A), C)).isEqualTo(EtcdError.TIMED_OUT);
        assertThat(classify(status(1, A), status(1, A))).isEqualTo(EtcdError.CONNECTION_LOST);
    }

    /**
     * Classifies on member A, which has been connected to {@code connected} since the proposal
     * started.
     */
    private static EtcdError classify(Status atStart, Status now, ServerId... connected) {
        TimeoutClassifier classifier =
                new TimeoutClassifier(
                        () -> List.of(A, B, C),
                        (member, since) ->
                                since == START_NANOS && Set.of(connected).contains(member));
        return classifier.classify(START_NANOS, atStart, now);
    }

    private static Status status(long term, @Nullable ServerId leader) {
        Standing role = A.equals(leader) ? Standing.LEADER : Standing.FOLLOWER;
        return new Status(A, role, term, leader, 1, 0, 0, 0, 0, 0);
    }
}
