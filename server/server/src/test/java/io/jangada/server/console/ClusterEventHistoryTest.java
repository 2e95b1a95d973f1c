package io.jangada.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.console.ClusterEventHistory.Event;
import io.jangada.server.console.ClusterEventHistory.Kind;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.time.InstantSource;

final class ClusterEventHistoryTest {
    private static final ServerId A = new ServerId(1);
    private static final ServerId B = new ServerId(2);

    private final ClusterEventHistory timeline =
            new ClusterEventHistory(A, InstantSource.fixed(Instant.EPOCH));

    @Test
    void recordsChangesNewestFirst() {
        Members withLearner = Members.of(A).withLearner(B);
        timeline.membershipChanged(Members.of(A));
        timeline.noLeader();
        timeline.leading(2);
        timeline.membershipChanged(withLearner);
        timeline.snapshotTaken(7);
        timeline.membershipChanged(withLearner.promote(B));
        timeline.membershipChanged(Members.of(B));
        timeline.noLeader();

        assertThat(timeline.events())
                .extracting(Event::kind, Event::member, Event::number)
                .containsExactly(
                        tuple(Kind.LEADER_LOST, A, 0L),
                        tuple(Kind.MEMBER_REMOVED, A, 0L),
                        tuple(Kind.MEMBER_PROMOTED, B, 0L),
                        tuple(Kind.SNAPSHOT_TAKEN, A, 7L),
                        tuple(Kind.LEARNER_ADDED, B, 0L),
                        tuple(Kind.LEADER_ELECTED, A, 2L),
                        tuple(Kind.STARTED, A, 0L));
    }

    @Test
    void staysBoundedAndKeepsElectionsDuringManySnapshots() {
        for (int term = 1; term <= 1000; term++) {
            timeline.following(B, term);
        }
        for (int revision = 1; revision <= 1000; revision++) {
            timeline.snapshotTaken(revision);
        }

        assertThat(timeline.events())
                .hasSize(
                        ClusterEventHistory.CLUSTER_EVENTS_MAX
                                + ClusterEventHistory.SNAPSHOT_EVENTS_MAX)
                .filteredOn(event -> event.kind() == Kind.LEADER_ELECTED)
                .hasSize(ClusterEventHistory.CLUSTER_EVENTS_MAX);
    }
}
