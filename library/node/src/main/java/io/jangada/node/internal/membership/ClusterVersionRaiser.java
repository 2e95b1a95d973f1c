package io.jangada.node.internal.membership;

import io.jangada.node.ClusterVersion;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides when the leader proposes a higher cluster version. Owned by the driver.
 *
 * <p>Every member of the latest configuration must allow the version, learners too. An
 * advertisement alone may be stale, because its member may have stopped in order to go back to its
 * old release. When all advertisements allow the version, the leader therefore starts an attempt,
 * and proposes only if every member answers a heartbeat that was sent during that attempt.
 *
 * <p>Two raises wait for no member that is down: that of old data to {@link
 * ClusterVersion#MINIMUM}, which every peer supports, and the founding of a new or restored
 * cluster.
 */
public final class ClusterVersionRaiser {
    private final ServerId self;
    private final NodeState state;
    private final VersionTracker versions;
    private final long attemptNanos;
    private final Runnable startReadRound;
    private final Predicate<ServerId> hasMet;

    /** The members that have answered a heartbeat of the current attempt. */
    private final Set<ServerId> confirmed = new TreeSet<>();

    private boolean attempting;
    private long attemptStartNanos;
    private long leaderSinceNanos;

    /** The last heartbeat that this member sent, and the last one before the current attempt. */
    private Message.Heartbeat lastSent = new Message.Heartbeat(0, 0, 0, 0);

    private Message.Heartbeat beforeAttempt = lastSent;

    /** The version that this member has proposed since it became the leader, or 0. */
    private int proposedVersion;

    /**
     * @param attemptNanos how long an attempt lasts before its confirmations are discarded
     * @param startReadRound makes the core send heartbeats with a new round number
     * @param hasMet whether this data directory has ever exchanged a hello with a peer
     */
    public ClusterVersionRaiser(
            ServerId self,
            NodeState state,
            VersionTracker versions,
            long attemptNanos,
            Runnable startReadRound,
            Predicate<ServerId> hasMet) {
        this.self = self;
        this.state = state;
        this.versions = versions;
        this.attemptNanos = attemptNanos;
        this.startReadRound = startReadRound;
        this.hasMet = hasMet;
    }

    public void onLeaderChanged(long now) {
        leaderSinceNanos = now;
        attempting = false;
        proposedVersion = 0;
    }

    /** Called when a peer advertises or its connection breaks: it may have restarted. */
    public void onConnectionChanged(ServerId peer) {
        confirmed.remove(peer);
    }

    public void onSent(@Nullable Message message) {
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
        int current = Math.max(state.clusterVersion(), proposedVersion);
        int version;
        if (isFounding(members)) {
            version = foundingVersion(now, members);
        } else if (current < versions.minimum()) {
            version = versions.minimum();
        } else {
            version = confirmedVersion(now, members, current);
        }
        if (version > current
                && propose.test(
                        EntryCodec.encode(new NodeCommand.RaiseVersion(version, members.all())))) {
            proposedVersion = version;
        }
    }

    /** A restored cluster begins at the version of its backup, so only a stranger marks it. */
    private boolean isFounding(Members members) {
        return state.isUnused()
                && (state.clusterVersion() < versions.minimum()
                        || unadvertised(members).stream().anyMatch(hasMet.negate()));
    }

    /** The highest version that the known founders allow; 0 while others may yet connect. */
    private int foundingVersion(long now, Members members) {
        Set<ServerId> unknown = unadvertised(members);
        if (!unknown.isEmpty() && now - leaderSinceNanos < versions.foundingWaitNanos()) {
            return 0;
        }
        // A founder that has run before may hold the version.
        int assumed = unknown.stream().anyMatch(hasMet) ? 0 : Integer.MAX_VALUE;
        return Math.max(versions.minimum(), versions.allowedByAll(members.all(), assumed));
    }

    private Set<ServerId> unadvertised(Members members) {
        Set<ServerId> unknown = new TreeSet<>(members.all());
        unknown.removeAll(versions.advertisers());
        return unknown;
    }

    /** A version above {@code current} that all members have just confirmed, or 0. */
    private int confirmedVersion(long now, Members members, int current) {
        int version = versions.allowedByAll(members.all(), 0);
        if (version <= current) {
            attempting = false;
            return 0;
        }
        if (!attempting || now - attemptStartNanos > attemptNanos) {
            startAttempt(now);
        }
        return confirmed.containsAll(members.all()) ? version : 0;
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
