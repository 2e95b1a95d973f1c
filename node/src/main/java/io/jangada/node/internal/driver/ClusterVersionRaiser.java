package io.jangada.node.internal.driver;

import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides when the leader proposes a higher cluster version. Owned by the driver.
 *
 * <p>Every member of the latest configuration must allow the version, learners too. An
 * advertisement alone may be stale, because its member may have stopped in order to go back to its
 * old release. The leader therefore starts a confirmation round when all advertisements allow the
 * version, and proposes only if every member answers a heartbeat during that round.
 */
final class ClusterVersionRaiser {
    private final ServerId self;
    private final NodeState state;
    private final VersionTracker versions;
    private final long roundNanos;

    /** The members that have answered a heartbeat in the current round. */
    private final Set<ServerId> confirmed = new TreeSet<>();

    private boolean inRound;
    private long roundStartNanos;

    /** The version that this member has proposed since it became the leader, or 0. */
    private int proposedVersion;

    /**
     * @param roundNanos how long a round lasts before its confirmations are discarded
     */
    ClusterVersionRaiser(ServerId self, NodeState state, VersionTracker versions, long roundNanos) {
        this.self = self;
        this.state = state;
        this.versions = versions;
        this.roundNanos = roundNanos;
    }

    void onLeaderChanged() {
        inRound = false;
        proposedVersion = 0;
    }

    /** Called when a peer advertises or its connection breaks: it may have restarted. */
    void onConnectionChanged(ServerId peer) {
        confirmed.remove(peer);
    }

    /** A heartbeat response counts because it comes on the connection that advertises. */
    void onMessage(ServerId from, Message message) {
        if (inRound && message instanceof Message.HeartbeatReply) {
            confirmed.add(from);
        }
    }

    /**
     * Proposes a higher version if it is due. Call it on a leader that has applied all entries of
     * earlier terms.
     *
     * @param propose appends a payload to the log, and returns false if the core refused it
     */
    void raiseIfAllowed(long now, Members members, Predicate<Payload> propose) {
        if (state.clusterVersion() >= state.support().allowed()) {
            return;
        }
        int version = versions.allowedByAll(members, 0);
        if (version <= Math.max(state.clusterVersion(), proposedVersion)) {
            inRound = false;
            return;
        }
        if (!inRound || now - roundStartNanos > roundNanos) {
            inRound = true;
            roundStartNanos = now;
            confirmed.clear();
            confirmed.add(self);
        }
        if (confirmed.containsAll(members.all())
                && propose.test(NodeState.raiseCommand(version, members).toPayload())) {
            proposedVersion = version;
        }
    }
}
