package io.jangada.server.etcd.state;

import io.jangada.database.consistency.StoreTrust;
import io.jangada.node.Clock;
import io.jangada.node.Node;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.raft.Status;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The node's {@link Readiness} together with the trust in the store, and how long it has lasted.
 * Calls, health checks, the console and the log all read it here. Thread-safe.
 */
public final class ServerReadiness {
    /** An election with one split vote, or a short catch-up, usually ends within this many. */
    private static final int GRACE_ELECTION_TIMEOUTS = 3;

    private record Observation(Cause cause, long causeNanos, boolean hasLeader, long leaderNanos) {}

    private final Node<?> node;
    private final Supplier<StoreTrust> trust;
    private final SnapshotLoadProgress load;
    private final BooleanSupplier connectedToQuorum;
    private final long graceNanos;
    private final Clock clock;
    private final StartupProgress startup = new StartupProgress();
    private volatile Observation last;

    public ServerReadiness(
            Node<?> node,
            Supplier<StoreTrust> trust,
            SnapshotLoadProgress load,
            BooleanSupplier connectedToQuorum,
            Duration electionTimeout,
            Clock clock) {
        this.clock = clock;
        this.node = node;
        this.trust = trust;
        this.load = load;
        this.connectedToQuorum = connectedToQuorum;
        this.graceNanos = GRACE_ELECTION_TIMEOUTS * electionTimeout.toNanos();
        long now = clock.now();
        this.last = new Observation(Cause.NONE, now, true, now);
    }

    public Readiness current() {
        Readiness state = node.readiness();
        StoreTrust store = trust.get();
        if (store != StoreTrust.TRUSTED && hasUsableState(state)) {
            return Readiness.notReady(
                    Cause.UNVERIFIED,
                    store == StoreTrust.UNCHECKED
                            ? "the members are comparing their stores"
                            : "the CORRUPT alarm is raised until a majority of the voters has the"
                                    + " same store as this member");
        }
        String loading = state.isReady() ? null : load.describe();
        return loading == null
                ? state
                : Readiness.notReady(state.cause(), state.reason() + "; " + loading);
    }

    /**
     * Whether calls reach their services. As in etcd, a member that has caught up once goes on with
     * watches and serializable reads while it has no leader or lags.
     */
    public boolean admitsCalls() {
        return hasUsableState(node.readiness()) && trust.get() == StoreTrust.TRUSTED;
    }

    private boolean hasUsableState(Readiness state) {
        return state.isReady()
                || ((state.cause() == Cause.NO_LEADER || state.cause() == Cause.BEHIND)
                        && node.hasCaughtUp());
    }

    /** Whether this member rejects writes at once, so that clients are better off elsewhere. */
    public boolean turnsClientsAway() {
        return !admitsCalls() || node.readiness().cause() == Cause.BEHIND || isFullFollower();
    }

    /** Whether this member's disk is full while another leads, which has room if any member has. */
    public boolean isFullFollower() {
        Status status = node.status();
        return node.isDiskFull()
                && status.leader() != null
                && !status.self().equals(status.leader());
    }

    /** Like {@link #current}, and notes since when it holds. One thread calls it regularly. */
    public Readiness observe() {
        Readiness state = current();
        Status status = node.status();
        boolean hasLeader = status.leader() != null;
        Observation before = last;
        long now = clock.now();
        last =
                new Observation(
                        state.cause(),
                        state.cause() == before.cause() ? before.causeNanos() : now,
                        hasLeader,
                        hasLeader == before.hasLeader() ? before.leaderNanos() : now);
        boolean waits =
                state.isReady()
                        ? node.isBusy()
                        : isStepOfStart(state.cause()) || state.cause() == Cause.BEHIND;
        startup.observe(!waits, status.lastApplied() + (hasLeader ? 1 : 0), now);
        return state;
    }

    /**
     * Whether the member has not served yet and makes progress, as of the last {@link #observe}.
     */
    public boolean isStarting() {
        return startup.isStarting();
    }

    /**
     * Whether writes are rejected as too many. A member that lags has a long queue too, but its
     * clients need the error that sends them to another member.
     */
    public boolean isOverloaded() {
        return node.isBusy() && !turnsClientsAway();
    }

    /** How long a state that usually passes by itself is expected to last at most. */
    public long graceNanos() {
        return graceNanos;
    }

    /** Whether the member is in a step of an ordinary start that has not outlasted the grace. */
    public boolean isAboutToServe() {
        Cause cause = current().cause();
        Observation seen = last;
        return isStepOfStart(cause)
                && (cause != seen.cause() || clock.now() - seen.causeNanos() < graceNanos);
    }

    private boolean isStepOfStart(Cause cause) {
        return cause == Cause.NO_LEADER
                || cause == Cause.CATCHING_UP
                || (cause == Cause.UNVERIFIED && trust.get() == StoreTrust.UNCHECKED);
    }

    /**
     * Whether this member lacks a leader for another reason than an election. One that has just
     * started waits out the grace, because its peers may not have connected yet.
     */
    public boolean isQuorumLost() {
        Observation seen = last;
        return node.readiness().cause() == Cause.NO_LEADER
                && ((!seen.hasLeader() && clock.now() - seen.leaderNanos() >= graceNanos)
                        || (node.hasCaughtUp() && !connectedToQuorum.getAsBoolean()));
    }

    /** See {@link Node#loadLocalState}. */
    public Readiness loadLocalState() {
        return node.loadLocalState();
    }
}
