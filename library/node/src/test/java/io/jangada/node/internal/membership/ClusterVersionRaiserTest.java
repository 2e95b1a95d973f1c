package io.jangada.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Config;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Which heartbeat responses confirm the advertisements of a leader's two peers. */
class ClusterVersionRaiserTest {
    private static final ServerId SELF = new ServerId(1);
    private static final ServerId A = new ServerId(2);
    private static final ServerId B = new ServerId(3);
    private static final Members MEMBERS = Members.of(SELF, A, B);
    private static final VersionSupport NEW = VersionSupport.DEFAULT;
    private static final long TERM = 4;
    private static final long ATTEMPT_NANOS = 100;

    private static final long FOUNDING_WAIT_NANOS = 75_000_000;

    private final NodeState state = NodeState.startingAt(4, MEMBERS);
    private final VersionTracker versions =
            new VersionTracker(Config.of(SELF, MEMBERS, Settings.of(30, 150)), state);
    private final ClusterVersionRaiser raiser =
            new ClusterVersionRaiser(
                    SELF, state, versions, ATTEMPT_NANOS, this::startRound, _ -> true);
    private final List<Payload> proposed = new ArrayList<>();
    private long round = 7;

    private void startRound() {
        raiser.onSent(new Message.Heartbeat(TERM, 0, 0, ++round));
    }

    private void answer(ServerId from, long term, long answered, long now) {
        raiser.onReceived(from, new Message.HeartbeatReply(term, answered, 0));
        raiser.raiseIfAllowed(now, MEMBERS, proposed::add);
    }

    @BeforeEach
    void startAttemptAndConfirmOnePeer() {
        startRound();
        versions.onAdvertised(A, NEW, MEMBERS);
        versions.onAdvertised(B, NEW, MEMBERS);
        raiser.raiseIfAllowed(0, MEMBERS, proposed::add);
        answer(A, TERM, round, 1);
    }

    @Test
    void proposesOnceWhenAllHaveAnswered() {
        answer(B, TERM, round, 2);
        answer(B, TERM, round, 3);
        assertThat(proposed)
                .containsExactly(
                        EntryCodec.encode(
                                new NodeCommand.RaiseVersion(
                                        ClusterVersion.LATEST, MEMBERS.all())));
    }

    @Test
    void foundsAtTheLatestVersionAfterWaitingForAnUnknownFounder() {
        assertThat(found(NEW, false, FOUNDING_WAIT_NANOS - 1)).isEmpty();
        assertThat(found(NEW, false, FOUNDING_WAIT_NANOS))
                .containsExactly(raise(ClusterVersion.LATEST));
    }

    @Test
    void foundsAtTheMinimumIfAFounderMayHoldTheVersion() {
        assertThat(found(VersionSupport.of("", 4), false, FOUNDING_WAIT_NANOS))
                .containsExactly(raise(4));
        assertThat(found(new VersionSupport("0.8.0", 1, 4, 1), false, FOUNDING_WAIT_NANOS))
                .containsExactly(raise(4));
        assertThat(found(NEW, true, FOUNDING_WAIT_NANOS)).containsExactly(raise(4));
    }

    @Test
    void restoredClusterWaitsOnlyForAMemberThatHasRunBefore() {
        NodeState restored = NodeState.startingAt(4, MEMBERS);
        assertThat(found(restored, NEW, false, FOUNDING_WAIT_NANOS))
                .containsExactly(raise(ClusterVersion.LATEST));
        assertThat(found(restored, NEW, true, FOUNDING_WAIT_NANOS)).isEmpty();
    }

    private static List<Payload> found(VersionSupport ofA, boolean hasMetB, long now) {
        return found(new NodeState(NEW, SnapshotPolicy.DEFAULT), ofA, hasMetB, now);
    }

    /** Returns what the first leader proposes if only A has advertised. */
    private static List<Payload> found(
            NodeState empty, VersionSupport ofA, boolean hasMetB, long now) {
        var known = new VersionTracker(Config.of(SELF, MEMBERS, Settings.of(30, 150)), empty);
        known.onAdvertised(A, ofA, MEMBERS);
        List<Payload> raises = new ArrayList<>();
        new ClusterVersionRaiser(SELF, empty, known, ATTEMPT_NANOS, () -> {}, _ -> hasMetB)
                .raiseIfAllowed(now, MEMBERS, raises::add);
        return raises;
    }

    private static Payload raise(int version) {
        return EntryCodec.encode(new NodeCommand.RaiseVersion(version, MEMBERS.all()));
    }

    @Test
    void ignoresResponsesToEarlierHeartbeats() {
        answer(B, TERM, round - 1, 2);
        answer(B, TERM - 1, round + 1, 3);
        assertThat(proposed).isEmpty();
    }

    @Test
    void discardsConfirmationsAfterAttempt() {
        answer(B, TERM, round, ATTEMPT_NANOS + 1);
        answer(B, TERM, round, ATTEMPT_NANOS + 2);
        assertThat(proposed).isEmpty();
        answer(A, TERM, round, ATTEMPT_NANOS + 3);
        assertThat(proposed).hasSize(1);
    }

    @Test
    void discardsConfirmationOfBrokenConnection() {
        raiser.onConnectionChanged(A);
        answer(B, TERM, round, 2);
        assertThat(proposed).isEmpty();
    }
}
