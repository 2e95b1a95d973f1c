package io.jangada.server.etcd.state;

import io.jangada.database.consistency.StoreTrust;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;

/**
 * All that decides at one moment whether and how a member serves. Calls, health checks, the console
 * and the log read it from {@link Replica#serving}.
 *
 * @param readiness the node's, together with the trust in the store
 * @param isReadable whether the store can be read. As in etcd, a member that has caught up once
 *     goes on with serializable reads while it has no leader, lags or is stalled
 * @param isAsGoodAsAny whether the member is ready, or no other gets further. Its watches are then
 *     current, and its reads may work
 * @param isAboutToServe whether it is in a step of an ordinary start that has not outlasted the
 *     grace
 * @param isQuorumLost whether it lacks a leader for another reason than an election
 * @param hasCaughtUp whether the store has all that was acknowledged before the member started
 * @param unreadyNanos for how long the member has been worse than another, or 0
 * @param isLearner whether it stays a learner until it is promoted, and serves only local reads
 * @param isFull whether the quota or a full disk stops the commands that grow the store
 * @param takesWrites whether the member is in ordinary service: ready, a voter, writable and not
 *     full
 */
public record ServingState(
        Readiness readiness,
        StoreTrust trust,
        boolean isReadable,
        boolean isAsGoodAsAny,
        boolean isAboutToServe,
        boolean hasLeader,
        boolean isQuorumLost,
        boolean hasCaughtUp,
        long unreadyNanos,
        long electionTimeoutNanos,
        boolean isSoleMember,
        boolean isLearner,
        Access access,
        boolean isAuthEnabled,
        boolean isFull,
        boolean takesWrites,
        long quotaBytes) {
    /** An election with one split vote, or a short catch-up, usually ends within this many. */
    static final int GRACE_ELECTION_TIMEOUTS = 3;

    /** A member notices a lost leader within two more, so its clients have left after five. */
    private static final int FAILOVER_ELECTION_TIMEOUTS = 2;

    /** What clients may do with the cluster's keys. */
    public enum Access {
        READ_WRITE,
        /** The cluster is a standby, or about to become one. */
        STANDBY,
        /** Another cluster takes over from this one. */
        FENCED
    }

    public boolean isReady() {
        return readiness.isReady();
    }

    public boolean isReadOnly() {
        return access != Access.READ_WRITE;
    }

    /** Whether another member may serve better. A short election is no reason. */
    public boolean cannotServe() {
        return !isAsGoodAsAny
                && (readiness.cause() != Cause.NO_LEADER || !isReadable || hasOutlastedElection());
    }

    /** Whether the member has been not ready for longer than an ordinary election takes. */
    public boolean hasOutlastedElection() {
        return unreadyNanos >= FAILOVER_ELECTION_TIMEOUTS * electionTimeoutNanos;
    }

    /** Whether the member is not ready only for an election that will probably end soon. */
    boolean isElecting() {
        return readiness.stage().isEmpty() && isReadable && isAboutToServe && !isQuorumLost;
    }

    /** How long a state that usually passes by itself is expected to last at most. */
    public long graceNanos() {
        return GRACE_ELECTION_TIMEOUTS * electionTimeoutNanos;
    }
}
