package io.jangada.database.internal.timer;

import io.jangada.database.consistency.StoreTrust;
import io.jangada.kv.Command;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.store.Store;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.runtime.Clock;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Tracks lease deadlines while this member is the leader, and revokes expired leases. Used only in
 * a turn of the {@link LeaseTimer}.
 *
 * <p>No lease expires early. A new leader gives each lease the remaining time of its last
 * checkpoint in the log, which is never less than the true remaining time. Checkpoints are
 * infrequent, so a leader change can extend a lease by a tenth of its TTL or by ten seconds,
 * whichever is more. A renewal is acknowledged only when the log shows the full TTL again. If the
 * log accepts no writes, as on a full disk, the response gives only the checkpointed time. A leader
 * may renew leases for a moment after it was replaced, so their time runs only after that.
 *
 * <p>A slow state machine expires no lease. A renewal extends its lease on arrival, and its
 * response waits for the state machine only for a short grace period.
 */
public final class LeaseExpirer {
    /** A result in place of seconds: the lease does not exist. */
    public static final long GONE = -1;

    /**
     * A result in place of seconds: retry, because the result depends on a command that is not
     * applied yet, such as a revocation.
     */
    public static final long RETRY = -2;

    /** The state machine has applied everything that is committed. */
    private static final long IDLE = -1;

    /** From it on, commands name the last grant, and every successor waits for the handover. */
    private static final int CLUSTER_VERSION_5 = 5;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** For how long a confirmation rules out a successor: half of the node's bound, for drift. */
    private static final long SOLE_LEADER_NANOS = 25_000_000;

    /** For how long a confirmation serves renewals, although there may be a successor. */
    private static final long RENEWAL_WINDOW_NANOS = 500_000_000;

    /** A new leader's wait for that window to end, on a clock that may be twice as fast. */
    private static final long HANDOVER_NANOS = 2 * RENEWAL_WINDOW_NANOS;

    /** The most revocations in flight, and so the most that a client's write waits for. */
    private static final int REVOCATIONS_MAX = 1000;

    private static final long REVOKE_RETRY_NANOS = 3 * NANOS_PER_SECOND;

    /** The most leases in one checkpoint. */
    private static final int CHECKPOINT_LEASES_MAX = 10_000;

    /** Leases that clients have revoked may stay tracked up to this fraction of the others. */
    private static final int REVOKED_DIVISOR = 16;

    /** A request to renew a lease, or to read its remaining time. */
    public record LeaseQuery(boolean renew, long id) {}

    /** The outcome of a proposal by the expirer. */
    private enum ProposalStatus {
        APPLIED,
        /** The command will certainly not be applied. */
        REFUSED,
        /** The command may be applied, or this member no longer owns the leases. */
        UNKNOWN
    }

    private final TimerHost host;
    private final Clock clock;
    private final LongSupplier ids;
    private final Executor thread;
    private final Executor afterGrace;
    private final TrackedLeases leases = new TrackedLeases();

    /** The leases that wait for their batch of revocations. */
    private ArrayDeque<TrackedLease> expired = new ArrayDeque<>();

    /** The leases whose revocation has ended with an unknown outcome. */
    private final List<TrackedLease> undecided = new ArrayList<>();

    /** Includes every lease that is {@linkplain TrackedLease#held held}. */
    private List<TrackedLease> held = new ArrayList<>();

    /** Waits for the outcome of the proposal that records {@link #ownerToken}. */
    private List<Runnable> awaitingTakeover = new ArrayList<>();

    private long term;

    /** From this time on, no leader before {@link #term} renews a lease. */
    private long handoverEndNanos;

    /** The fencing token under which this member owns the leases in {@link #term}, or 0. */
    private long ownerToken;

    /** Whether the command that records {@link #ownerToken} was applied. */
    private boolean ownsLeases;

    private @Nullable Store store;
    private long grants;
    private int revocationsInFlight;

    /** The value of {@link #applyingAfter} when the held leases were first seen. */
    private long heldAfter = IDLE;

    /**
     * @param ids supplies unique non-zero fencing tokens
     * @param thread the thread on which all methods are called
     * @param afterGrace runs work on that thread after the grace period
     */
    LeaseExpirer(
            TimerHost host, Clock clock, LongSupplier ids, Executor thread, Executor afterGrace) {
        this.host = host;
        this.clock = clock;
        this.ids = ids;
        this.thread = thread;
        this.afterGrace = afterGrace;
    }

    /** Expires and checkpoints leases. Call it a few times per second. */
    void tick() {
        if (!checkOwnership()) {
            // A cluster that never had a lease needs no owner.
            if (host.store().leaseGrants() > 0) {
                takeOver();
            }
            return;
        }
        syncWithStore();
        forgetRevoked();
        holdUnacknowledged();
        settleRevocations();
        revokeExpired();
        checkpointRemainingTimes();
    }

    /**
     * Returns whether this member owns the leases, after dropping all state if the term has
     * changed.
     */
    boolean checkOwnership() {
        long now = leaderTerm();
        if (now != term) {
            reset();
            term = now;
            handoverEndNanos = clock.now() + HANDOVER_NANOS;
        }
        return ownsLeases;
    }

    /** Returns the current term if this member may expire leases, and otherwise 0. */
    private long leaderTerm() {
        // Clients may be unable to renew during an alarm, so no lease expires then.
        StoreTrust trust = host.trust();
        boolean hasAlarm = trust != StoreTrust.TRUSTED && trust != StoreTrust.UNCHECKED;
        Status status = host.status();
        boolean leads = status.role() == Standing.LEADER && !host.isStandby() && !host.awaitsFork();
        return leads && !hasAlarm ? status.currentTerm() : 0;
    }

    /**
     * Returns the applied index if committed entries wait to be applied, and otherwise {@link
     * #IDLE}.
     */
    private long applyingAfter() {
        Status status = host.status();
        return status.lastApplied() < status.commitIndex() ? status.lastApplied() : IDLE;
    }

    /** A former leader's revocation could hit a lease that is granted again, until it is fenced. */
    boolean needsTick() {
        boolean hasFenced = ownsLeases && term == leaderTerm();
        return leases.size() > 0
                || (host.isLeader() && host.store().leaseGrants() > 0 && !hasFenced);
    }

    long nanosUntilDue() {
        return leases.nanosUntilDue(clock.now());
    }

    private void reset() {
        leases.clear();
        held = new ArrayList<>();
        expired = new ArrayDeque<>();
        undecided.clear();
        store = null;
        ownerToken = 0;
        ownsLeases = false;
        revocationsInFlight = 0;
    }

    private void takeOver() {
        if (term == 0 || ownerToken != 0) {
            return;
        }
        long token = ids.getAsLong();
        ownerToken = token;
        host.propose(
                Caller.ANONYMOUS,
                new LeaseKeeper(token),
                outcome ->
                        thread.execute(() -> {
                            if (ownerToken == token) {
                                ownsLeases = outcome instanceof Outcome.Applied;
                                ownerToken = ownsLeases ? token : 0;
                            }
                            if (checkOwnership()) {
                                syncWithStore(); // Too long for the thread of a query.
                            }
                            List<Runnable> resumed = awaitingTakeover;
                            awaitingTakeover = new ArrayList<>();
                            resumed.forEach(Runnable::run);
                        }));
    }

    /**
     * Runs {@code work} at once, except on a leader that has yet to take over the leases. That
     * would refuse a {@link #query}, so {@code work} runs when its attempt has ended.
     */
    void afterTakeover(Runnable work) {
        if (checkOwnership() || term == 0) {
            work.run();
        } else {
            awaitingTakeover.add(work);
            takeOver();
        }
    }

    /** Starts to track newly granted leases. */
    private void syncWithStore() {
        Store now = host.store();
        long granted = now.leaseGrants();
        if (now == store && granted == grants) {
            return;
        }
        long known = now == store ? grants : Long.MIN_VALUE;
        store = now;
        grants = granted;
        // Also for a new grant, since a former leader may still renew an earlier one of its ID.
        long start = handoverEndNanos + Math.max(0, clock.now() - handoverEndNanos);
        boolean isHeld = observeApplying();
        SortedLeases stored = (SortedLeases) now.leases();
        stored.forEachGrantedAfter(known, lease -> track(lease, start, isHeld));
    }

    /** The store does not list revocations. Each pays for a constant share of this pass. */
    private void forgetRevoked() {
        leases.removeDropped();
        int stored = host.store().leaseCount();
        if (leases.size() - stored > stored / REVOKED_DIVISOR) {
            leases.forEach(this::verifyStillGranted);
            leases.removeDropped();
        }
    }

    private void track(Lease lease, long startNanos, boolean isHeld) {
        TrackedLease old = leases.find(lease.id());
        if (old != null) {
            if (old.number == lease.number()) {
                return;
            }
            leases.drop(old);
        }
        TrackedLease tracked = new TrackedLease(lease, startNanos, isHeld);
        leases.put(tracked);
        if (isHeld) {
            held.add(tracked);
        }
    }

    /**
     * Releases the held leases if the state machine has advanced. Returns whether it is applying a
     * batch.
     */
    private boolean observeApplying() {
        long applyingAfter = applyingAfter();
        if (applyingAfter != heldAfter && heldAfter != IDLE) {
            held.forEach(each -> each.held = false);
            held = new ArrayList<>();
        }
        heldAfter = applyingAfter;
        return applyingAfter != IDLE;
    }

    /**
     * A grant is in the store before its batch of commands is complete and the client has its
     * response. The client cannot renew until then, so the lease's time does not run.
     */
    private void holdUnacknowledged() {
        long now = clock.now();
        if (!observeApplying()) {
            return;
        }
        for (TrackedLease each : held) {
            if (each.held && !each.revoking) {
                each.extend(now, each.checkpointSeconds);
            }
        }
    }

    private void revokeExpired() {
        long now = clock.now();
        leases.forEachNearDue(
                now,
                each -> {
                    boolean due = now - each.deadlineNanos >= 0;
                    if (due && verifyStillGranted(each) && !each.revocationPending) {
                        each.revoking = true;
                        each.revocationPending = true;
                        each.deadlineNanos = now + REVOKE_RETRY_NANOS;
                        expired.add(each);
                    }
                });
        revokeBatch();
    }

    private void revokeBatch() {
        int count = Math.min(expired.size(), REVOCATIONS_MAX - revocationsInFlight);
        revocationsInFlight += count;
        Stream.generate(expired::remove).limit(count).toList().forEach(this::expire);
    }

    /** Every leader asks the old source anew, so an extension needs no checkpoint. */
    private void expire(TrackedLease lease) {
        long token = ownerToken;
        Consumer<Boolean> onEnded =
                succeeded -> {
                    // One half is applied while the other commits. A failure starts no batch.
                    if (ownerToken == token
                            && --revocationsInFlight <= REVOCATIONS_MAX / 2
                            && succeeded) {
                        revokeBatch();
                    }
                };
        CompletableFuture<Duration> asked = host.leaseLeftAtOldSource(lease.id);
        Runnable decide =
                () -> {
                    if (ownerToken == token && verifyStillGranted(lease)) {
                        revokeOrExtend(lease, asked.join(), onEnded);
                    } else {
                        thread.execute(() -> onEnded.accept(true));
                    }
                };
        if (asked.isDone()) {
            decide.run();
        } else {
            CompletableFuture<?> _ = asked.thenRun(() -> thread.execute(decide));
        }
    }

    private void revokeOrExtend(TrackedLease lease, Duration left, Consumer<Boolean> onEnded) {
        if (left.isPositive()) {
            lease.revoking = false;
            lease.revocationPending = false;
            lease.deadlineNanos = clock.now() + left.toNanos();
            leases.onDueEarlier(lease);
            thread.execute(() -> onEnded.accept(true));
            return;
        }
        propose(
                new LeaseRevoke(lease.id, ownerToken, lastGrant()),
                status -> {
                    switch (status) {
                        case APPLIED -> leases.drop(lease); // Whatever the result, it is gone.
                        case REFUSED -> lease.revocationPending = false;
                        case UNKNOWN -> undecided.add(lease);
                    }
                    onEnded.accept(status == ProposalStatus.APPLIED);
                });
    }

    /**
     * Proposes a command without effect. The node never applies a failed proposal after a later one
     * of the same member, so the store then shows which revocations have to be repeated.
     */
    private void settleRevocations() {
        if (undecided.isEmpty()) {
            return;
        }
        List<TrackedLease> batch = List.copyOf(undecided);
        undecided.clear();
        propose(
                new LeaseCheckpoint(ownerToken, List.of()),
                status -> {
                    if (status == ProposalStatus.APPLIED) {
                        batch.forEach(each -> each.revocationPending = false);
                    } else {
                        undecided.addAll(batch);
                    }
                });
    }

    /**
     * Returns whether the store still has this grant, and drops it if not. A new lease with the
     * same ID must not be revoked in its place.
     */
    private boolean verifyStillGranted(TrackedLease lease) {
        Lease stored = host.store().lease(lease.id);
        if (!lease.dropped && stored != null && stored.number() == lease.number) {
            return true;
        }
        leases.drop(lease);
        return false;
    }

    /** Checkpoints the leases whose remaining time is far below the one in the log. */
    private void checkpointRemainingTimes() {
        long now = clock.now();
        Map<TrackedLease, Runnable> undoActions = new LinkedHashMap<>();
        leases.forEachNearDue(
                now,
                each -> {
                    long remaining = each.remainingSeconds(now) + 1;
                    long step = each.checkpointStepSeconds();
                    boolean farBelow = !each.revoking && each.checkpointSeconds - remaining >= step;
                    if (farBelow
                            && undoActions.size() < CHECKPOINT_LEASES_MAX
                            && verifyStillGranted(each)) {
                        undoActions.put(each, each.lowerCheckpoint(remaining));
                    }
                });
        if (!undoActions.isEmpty()) {
            propose(
                    checkpoint(undoActions.keySet(), each -> each.checkpointSeconds),
                    status -> {
                        if (status == ProposalStatus.REFUSED) {
                            undoActions.values().forEach(Runnable::run);
                            undoActions.keySet().forEach(leases::onDueEarlier);
                        }
                    });
        }
    }

    private LeaseCheckpoint checkpoint(
            Collection<TrackedLease> tracked, ToLongFunction<TrackedLease> seconds) {
        return new LeaseCheckpoint(
                ownerToken,
                tracked.stream()
                        .map(each ->
                                new LeaseCheckpoint.Remaining(each.id, seconds.applyAsLong(each)))
                        .toList(),
                lastGrant());
    }

    /** Keeps a command from a lease that is granted with the same ID while it is in flight. */
    private long lastGrant() {
        return host.clusterVersion() >= CLUSTER_VERSION_5 ? grants : 0;
    }

    /** Proposes a command as the lease owner. {@code callback} is called on the timer thread. */
    private void propose(Command command, Consumer<ProposalStatus> callback) {
        long token = ownerToken;
        host.propose(
                Caller.ANONYMOUS,
                command,
                outcome ->
                        thread.execute(() -> {
                            if (ownerToken == token && isFenced(outcome)) {
                                reset();
                            }
                            callback.accept(
                                    ownerToken == token
                                            ? statusOf(outcome)
                                            : ProposalStatus.UNKNOWN);
                        }));
    }

    private static ProposalStatus statusOf(Outcome<Result> outcome) {
        return switch (outcome) {
            case Outcome.Applied<Result> ignored -> ProposalStatus.APPLIED;
            case Outcome.Refused<Result>(Reason reason) ->
                    reason.mayHaveBeenApplied() ? ProposalStatus.UNKNOWN : ProposalStatus.REFUSED;
        };
    }

    /** Returns whether another member or cluster has taken over the leases in the meantime. */
    private static boolean isFenced(Outcome<Result> outcome) {
        return outcome instanceof Outcome.Applied<Result>(long ignored, Result result)
                && (result == Refusal.NOT_KEEPER || result == Refusal.READ_ONLY);
    }

    /**
     * Returns the result of a query for a live lease, if a recent confirmation of the leadership
     * allows it, and otherwise {@link #RETRY}.
     */
    long answerAtOnce(LeaseQuery query) {
        boolean isCovered = query.renew() && host.clusterVersion() >= CLUSTER_VERSION_5;
        long ageNanosMax = isCovered ? RENEWAL_WINDOW_NANOS : SOLE_LEADER_NANOS;
        boolean isConfirmed = host.confirmationAgeNanos() < ageNanosMax; // Precedes the store.
        if (!checkOwnership()) {
            return RETRY;
        }
        syncWithStore();
        long now = clock.now();
        TrackedLease lease = find(query.id());
        if (lease == null || !lease.isAlive(now)) {
            return RETRY;
        }
        // Renew even without a confirmation: a deposed leader's deadlines have no effect, and a
        // later deadline is always safe.
        long seconds = lease.answer(query.renew(), now);
        boolean needsCheckpoint = query.renew() && lease.checkpointSeconds < lease.ttl;
        return isConfirmed && !needsCheckpoint ? seconds : RETRY;
    }

    /**
     * Handles a batch of queries. Each result is the lease's remaining seconds, {@link #GONE} or
     * {@link #RETRY}. {@code callback} is called on the timer thread. It receives null if this
     * member does not own the leases or loses them in the meantime; the outcome of the queries is
     * then unknown.
     */
    void query(List<LeaseQuery> queries, Consumer<long @Nullable []> callback) {
        if (!checkOwnership()) {
            takeOver();
            callback.accept(null);
            return;
        }
        long[] results = queries.stream().mapToLong(this::answerAtOnce).toArray();
        if (Arrays.stream(results).noneMatch(seconds -> seconds == RETRY)) {
            callback.accept(results);
        } else {
            new QueryBatch(queries, callback).begin();
        }
    }

    /** The queries of one call of {@link #query}, until they have their results. */
    private final class QueryBatch {
        private final List<LeaseQuery> queries;
        private final long token = ownerToken;

        /**
         * When the queries arrived. Once leadership is confirmed, this member certainly led at that
         * time.
         */
        private final long receivedNanos = clock.now();

        private final Consumer<long @Nullable []> callback;

        /**
         * The renewed leases whose checkpoint is below their full TTL, by the index of their query.
         */
        private final Map<Integer, TrackedLease> belowFullTtl = new HashMap<>();

        private long @Nullable [] results;
        private boolean skippingApply;
        private boolean done;

        private QueryBatch(List<LeaseQuery> queries, Consumer<long @Nullable []> callback) {
            this.queries = queries;
            this.callback = callback;
        }

        private void begin() {
            afterGrace.execute(() -> {
                if (!done && hasLiveLease()) {
                    skipApply();
                }
            });
            host.confirmLeadership(confirmed -> thread.execute(() -> onApplied(confirmed)));
        }

        /** Only a live lease can have a result before the state machine has caught up. */
        private boolean hasLiveLease() {
            long now = clock.now();
            return queries.stream()
                    .map(query -> find(query.id()))
                    .anyMatch(lease -> lease != null && lease.isAlive(now));
        }

        private boolean stillOwnsLeases() {
            return checkOwnership() && ownerToken == token;
        }

        private void onApplied(boolean confirmed) {
            if (done) {
                return;
            }
            if (confirmed && stillOwnsLeases()) {
                evaluate(GONE);
            } else {
                skipApply(); // The read may have failed only because the state machine is slow.
            }
        }

        /** Produces the results that do not depend on the state machine. */
        private void skipApply() {
            if (!skippingApply) {
                skippingApply = true;
                host.confirmLeadershipWithoutApply(
                        confirmed -> thread.execute(() -> onConfirmed(confirmed)));
            }
        }

        private void onConfirmed(boolean confirmed) {
            if (done) {
                return;
            }
            if (!confirmed || !stillOwnsLeases()) {
                finish(null);
                return;
            }
            if (results == null) {
                evaluate(RETRY); // An unknown lease may have been granted through a follower.
            }
            finishWithCheckpointedTimes();
        }

        /**
         * Computes the results. {@code unknown} is the result for a lease that the store does not
         * have.
         */
        private void evaluate(long unknown) {
            syncWithStore();
            long now = clock.now();
            long[] seconds = new long[queries.size()];
            results = seconds;
            for (int i = 0; i < seconds.length; i++) {
                LeaseQuery query = queries.get(i);
                TrackedLease lease = find(query.id());
                if (lease == null) {
                    seconds[i] = unknown;
                } else if (!lease.isAlive(now)) {
                    seconds[i] = RETRY;
                } else {
                    seconds[i] = lease.answer(query.renew(), now);
                    if (query.renew() && lease.checkpointSeconds < lease.ttl) {
                        belowFullTtl.put(i, lease);
                    }
                }
            }
            if (belowFullTtl.isEmpty()) {
                finish(seconds);
                return;
            }
            checkpointFullTtl(
                    new LinkedHashSet<>(belowFullTtl.values()),
                    status -> {
                        switch (status) {
                            case APPLIED -> finish(seconds);
                            case REFUSED -> finishWithCheckpointedTimes();
                            case UNKNOWN -> finish(null);
                        }
                    });
        }

        /** Responds with no more remaining time than the next leader would find in the log. */
        private void finishWithCheckpointedTimes() {
            long[] seconds = results;
            if (done || seconds == null) {
                return;
            }
            long elapsedSeconds =
                    (clock.now() - receivedNanos + NANOS_PER_SECOND - 1) / NANOS_PER_SECOND;
            belowFullTtl.forEach((i, lease) ->
                    seconds[i] =
                            lease.checkpointSeconds > elapsedSeconds
                                    ? lease.checkpointSeconds - elapsedSeconds
                                    : RETRY);
            finish(seconds);
        }

        private void finish(long @Nullable [] result) {
            if (!done) {
                done = true;
                callback.accept(result);
            }
        }
    }

    /** Returns null also for a lease that was revoked but is still tracked. */
    private @Nullable TrackedLease find(long id) {
        TrackedLease lease = leases.find(id);
        return lease != null && verifyStillGranted(lease) ? lease : null;
    }

    /**
     * Checkpoints the full TTL of renewed leases, so that the next leader does not assume less time
     * than a client was promised. Until the checkpoint is applied, other queries must still assume
     * the old one.
     */
    private void checkpointFullTtl(Set<TrackedLease> renewed, Consumer<ProposalStatus> callback) {
        Map<TrackedLease, Integer> before = new HashMap<>();
        renewed.forEach(each -> before.put(each, each.lowerings));
        propose(
                checkpoint(renewed, each -> each.ttl),
                status -> {
                    if (status == ProposalStatus.APPLIED) {
                        before.forEach((each, lowerings) -> {
                            if (each.lowerings == lowerings) {
                                each.checkpointSeconds = each.ttl;
                                leases.onDueEarlier(each);
                            }
                        });
                    }
                    callback.accept(status);
                });
    }
}
