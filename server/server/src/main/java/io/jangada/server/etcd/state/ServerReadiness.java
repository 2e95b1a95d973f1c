package io.jangada.server.etcd.state;

import io.jangada.database.consistency.StoreTrust;
import io.jangada.node.Node;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.node.internal.member.NodeRuntime;
import io.jangada.node.internal.runtime.Clock;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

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

    /** A member notices a lost leader within two more, so its clients have left after five. */
    private static final int FAILOVER_ELECTION_TIMEOUTS = 2;

    /** Each time is when the value before it last changed. */
    private record Observation(
            Cause cause,
            long causeNanos,
            boolean hasLeader,
            long leaderNanos,
            boolean ready,
            long readyNanos) {}

    private final NodeRuntime<?> node;
    private final Supplier<StoreTrust> trust;
    private final Supplier<@Nullable String> forkWait;
    private final SnapshotLoadProgress load;
    private final BooleanSupplier connectedToQuorum;
    private final long electionTimeoutNanos;
    private final long graceNanos;
    private final Clock clock;
    private final StartupProgress startup = new StartupProgress();
    private volatile Observation last;

    public ServerReadiness(
            NodeRuntime<?> node,
            Supplier<StoreTrust> trust,
            Supplier<@Nullable String> forkWait,
            SnapshotLoadProgress load,
            BooleanSupplier connectedToQuorum,
            Duration electionTimeout,
            Clock clock) {
        this.clock = clock;
        this.node = node;
        this.trust = trust;
        this.forkWait = forkWait;
        this.load = load;
        this.connectedToQuorum = connectedToQuorum;
        this.electionTimeoutNanos = electionTimeout.toNanos();
        this.graceNanos = GRACE_ELECTION_TIMEOUTS * electionTimeout.toNanos();
        long now = clock.now();
        this.last = new Observation(Cause.NONE, now, true, now, true, now);
    }

    public Readiness current() {
        Readiness state = node.readiness();
        StoreTrust store = trust.get();
        String wait = forkWait.get();
        if (wait != null && hasUsableState(state)) {
            return Readiness.notReady(Cause.UNVERIFIED, wait);
        }
        if (store != StoreTrust.TRUSTED && hasUsableState(state)) {
            return Readiness.notReady(
                    Cause.UNVERIFIED,
                    store == StoreTrust.UNCHECKED
                            ? "the members are comparing their stores"
                            : "the CORRUPT alarm is raised until a majority of the voters has the"
                                    + " same store as this member");
        }
        String loading = state.isReady() ? null : load.describe();
        if (loading == null) {
            return state;
        }
        String reason = state.reason() + "; " + loading;
        return state.stage()
                .map(stage -> Readiness.notReady(state.cause(), stage, reason))
                .orElseGet(() -> Readiness.notReady(state.cause(), reason));
    }

    /**
     * Whether the store can be read. As in etcd, a member that has caught up once goes on with
     * serializable reads while it has no leader, lags or is stalled.
     */
    public boolean admitsCalls() {
        return hasUsableState(node.readiness()) && trust.get() == StoreTrust.TRUSTED;
    }

    private boolean hasUsableState(Readiness state) {
        Cause cause = state.cause();
        return state.isReady()
                || ((cause == Cause.NO_LEADER || cause == Cause.BEHIND || cause == Cause.STALLED)
                        && node.hasCaughtUp());
    }

    /** Whether clients are better off on another member, at least for their writes. */
    public boolean turnsClientsAway() {
        return cannotServe() || isFullFollower();
    }

    /**
     * Whether this member is not ready, and another may serve better. A short election is no
     * reason.
     */
    public boolean cannotServe() {
        Readiness state = current();
        return !isAsGoodAsAny(state)
                && (state.cause() != Cause.NO_LEADER || !admitsCalls() || hasOutlastedElection());
    }

    /** If no member gets further, this one's watches are current, and its reads may work. */
    private boolean isAsGoodAsAny(Readiness state) {
        Cause cause = state.cause();
        return state.isReady()
                || ((cause == Cause.STALLED || cause == Cause.BEHIND)
                        && admitsCalls()
                        && !node.isOutpaced());
    }

    /** Whether this member has been not ready for longer than an ordinary election takes. */
    public boolean hasOutlastedElection() {
        return unreadyNanos() >= FAILOVER_ELECTION_TIMEOUTS * electionTimeoutNanos;
    }

    /**
     * For how long {@link #observe} has found this member not ready and worse than another, or 0.
     */
    public long unreadyNanos() {
        Observation seen = last;
        return seen.ready() || isAsGoodAsAny(current()) ? 0 : clock.now() - seen.readyNanos();
    }

    /** Whether this member's disk is full, and its leader's is not. */
    public boolean isFullFollower() {
        return node.isFullAlone();
    }

    /** Whether {@code state} is only an election that will probably end soon. */
    boolean isElecting(Readiness state) {
        return state.stage().isEmpty() && admitsCalls() && isAboutToServe() && !isQuorumLost();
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
                        hasLeader == before.hasLeader() ? before.leaderNanos() : now,
                        isAsGoodAsAny(state),
                        isAsGoodAsAny(state) == before.ready() ? before.readyNanos() : now);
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

    public long electionTimeoutNanos() {
        return electionTimeoutNanos;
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
