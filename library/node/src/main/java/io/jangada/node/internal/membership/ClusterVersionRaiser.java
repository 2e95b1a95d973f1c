package io.jangada.node.internal.membership;

import io.jangada.node.ClusterVersion;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides when the leader proposes a higher cluster version. Owned by the driver.
 *
 * <p>Every member of the latest configuration must allow the version, learners too. An
 * advertisement alone may be stale, because its member may have stopped in order to go back to its
 * old release. When all advertisements allow the version, the leader therefore starts an attempt,
 * and proposes only if every member answers a heartbeat that was sent during that attempt.
 *
 * <p>A new cluster does not wait for founders that do not run.
 */
public final class ClusterVersionRaiser {
    private final ServerId self;
    private final NodeState state;
    private final VersionTracker versions;
    private final long attemptNanos;
    private final Runnable startReadRound;
    private final Supplier<Set<ServerId>> absentFounders;

    /** The members that have answered a heartbeat of the current attempt. */
    private final Set<ServerId> confirmed = new TreeSet<>();

    private boolean attempting;
    private long attemptStartNanos;

    /** The last heartbeat that this member sent, and the last one before the current attempt. */
    private Message.Heartbeat lastSent = new Message.Heartbeat(0, 0, 0, 0);

    private Message.Heartbeat beforeAttempt = lastSent;

    /** The version that this member has proposed since it became the leader, or 0. */
    private int proposedVersion;

    /**
     * @param attemptNanos how long an attempt lasts before its confirmations are discarded
     * @param startReadRound makes the core send heartbeats with a new round number
     * @param absentFounders supplies the founders that a new cluster does not wait for
     */
    public ClusterVersionRaiser(
            ServerId self,
            NodeState state,
            VersionTracker versions,
            long attemptNanos,
            Runnable startReadRound,
            Supplier<Set<ServerId>> absentFounders) {
        this.self = self;
        this.state = state;
        this.versions = versions;
        this.attemptNanos = attemptNanos;
        this.startReadRound = startReadRound;
        this.absentFounders = absentFounders;
    }

    public void onLeaderChanged() {
        attempting = false;
        proposedVersion = 0;
    }

    /** Called when a peer advertises or its connection breaks: it may have restarted. */
    public void onConnectionChanged(ServerId peer) {
        confirmed.remove(peer);
    }

    public void onSent(Message message) {
        if (message instanceof Message.Heartbeat heartbeat) {
            lastSent = heartbeat;
        }
    }

    public void onReceived(ServerId from, Message.HeartbeatReply reply) {
        if (attempting && isFresh(reply)) {
            confirmed.add(from);
        }
    }

    private boolean isFresh(Message.HeartbeatReply reply) {
        return reply.term() == beforeAttempt.term()
                ? reply.round() > beforeAttempt.round()
                : reply.term() > beforeAttempt.term();
    }

    /**
     * Proposes a higher version if it is due. Call it on a leader that has applied all entries of
     * earlier terms.
     *
     * @param propose appends a payload to the log, and returns false if the core refused it
     */
    public void raiseIfAllowed(long now, Members members, Predicate<Payload> propose) {
        if (!allowsHigherVersion()) {
            return;
        }
        Set<ServerId> required = new TreeSet<>(members.all());
        if (state.clusterVersion() == ClusterVersion.INITIAL) {
            required.removeAll(absentFounders.get());
        }
        int version = versions.allowedByAll(required, 0);
        if (version <= Math.max(state.clusterVersion(), proposedVersion)) {
            attempting = false;
            return;
        }
        if (!attempting || now - attemptStartNanos > attemptNanos) {
            startAttempt(now);
        }
        if (confirmed.containsAll(required)
                && propose.test(
                        EntryCodec.encode(new NodeCommand.RaiseVersion(version, members.all())))) {
            proposedVersion = version;
        }
    }

    boolean allowsHigherVersion() {
        return state.clusterVersion() < state.support().allowed();
    }

    private void startAttempt(long now) {
        attempting = true;
        attemptStartNanos = now;
        beforeAttempt = lastSent;
        confirmed.clear();
        confirmed.add(self);
        startReadRound.run();
    }
}
