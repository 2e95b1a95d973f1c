package io.jangada.node.internal.protocol;

import io.jangada.node.internal.protocol.FollowerReports.Barrier;
import io.jangada.node.internal.wire.ProgressMessage.Activity;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.PeerStatus;

import java.util.List;

/**
 * Makes a leader step down that cannot commit although the other voters could. Its heartbeats would
 * keep them from electing anyone else, and a transfer would wait for entries that never arrive.
 *
 * <p>The evidence is a quorum, without the leader, of voters that either have the entries or are
 * idle. A follower with a slow disk or on a slow link is not idle, so those cause no election. The
 * leader itself does not count, because its longer log keeps it from voting for the others.
 */
final class StalledCommitRule {
    /** The election that follows takes up to two more. */
    private static final int WAIT_TIMEOUTS = 2;

    /** If all links are equally bad, the next leader is no better, so each waits twice as long. */
    private static final int DOUBLINGS_MAX = 6;

    private static final int BACKOFF_TIMEOUTS = 320;

    private final ProtocolState state;
    private final FollowerReports reports;

    /** Only reports that answer this count, since an older one may precede the entries. */
    private Barrier barrier = Barrier.NONE;

    private int doublings;

    StalledCommitRule(ProtocolState state) {
        this.state = state;
        this.reports = state.reports;
    }

    void review(ProtocolInput.CommitStalled stall) {
        if (!state.timers.isRunning(RuleTimer.GAVE_WAY_BACKOFF)) {
            doublings = 0;
        }
        if (!state.isLeader()
                || stall.nanos() < (WAIT_TIMEOUTS << doublings) * state.timeoutNanos) {
            return;
        }
        if (reports.isExpired(barrier)) {
            barrier = reports.raiseBarrier(0);
        } else if (couldOthersCommit(stall.index())) {
            giveWay(stall);
        }
    }

    private boolean couldOthersCommit(long index) {
        List<ServerId> able =
                state.raft.peers().stream()
                        .filter(peer -> reports.hasResponded(peer.peer(), barrier))
                        .filter(peer -> couldStore(peer, index))
                        .map(PeerStatus::peer)
                        .toList();
        return Quorums.isQuorum(state.raft.members(), able::contains);
    }

    private boolean couldStore(PeerStatus peer, long index) {
        Activity activity = activityOf(peer);
        return activity == Activity.IDLE
                || (activity != Activity.UNABLE && peer.matchIndex() >= index);
    }

    /** A follower may sit idle while the leader prepares its snapshot. */
    private Activity activityOf(PeerStatus peer) {
        Activity reported = reports.activity(peer.peer());
        return reported == Activity.IDLE && state.needsSnapshot(peer) ? Activity.WORKING : reported;
    }

    private void giveWay(ProtocolInput.CommitStalled stall) {
        long timeoutNanos = state.timeoutNanos * state.quiescence.slowdown();
        barrier = Barrier.NONE;
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        state.letOthersCampaignFirst();
        state.timers.start(RuleTimer.GAVE_WAY_BACKOFF, BACKOFF_TIMEOUTS * timeoutNanos);
        state.stepDown(
                "it has committed nothing for %d ms, and its followers answer heartbeats but receive no entries; check its links to them, and their MTU"
                        .formatted(stall.nanos() / 1_000_000));

        state.emit(new ProtocolOutput.GaveWay());
    }

    /** Whether a voter that lacks the entry at {@code index} may be on its way to store it. */
    boolean isAnyVoterCatchingUp(long index) {
        return state.raft.peers().stream()
                .filter(peer -> peer.heard() && peer.matchIndex() < index)
                .filter(peer -> state.raft.members().isVoter(peer.peer()))
                .map(this::activityOf)
                .anyMatch(activity -> activity != Activity.IDLE && activity != Activity.UNABLE);
    }
}
