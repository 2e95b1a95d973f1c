package io.jangada.standby.follow;

import io.jangada.kv.Compact;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Refusal;
import io.jangada.kv.store.Store;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.standby.follow.SourceRounds.Clearance;
import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyCommand.LeaseTtl;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes the requests of a member's clients to the source: a read to learn its revision, and a write
 * to be applied there. A write is sent again only if it has provably had no effect. Any thread may
 * call the public methods that are not the agent's. Its turns never block.
 */
public final class SourceForwarder implements Agent, AutoCloseable {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(4);

    /** As in etcd. It applies until a request is first sent, and again from then on. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(7);

    /** A connection may have broken while it was idle, or lead to a member that is down. */
    private static final int READ_ATTEMPTS_MAX = 3;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final int PENDING_MAX = 1 << 16;

    /** The standby's own cluster. No method blocks. */
    public interface Cluster {
        /** Makes a linearizable read of the cluster's log, and yields whether it has succeeded. */
        CompletableFuture<Boolean> catchUp();

        /** Runs {@link SourceFollower#syncUsers} on the leader. */
        CompletableFuture<?> syncUsers(boolean exactly);
    }

    /**
     * The reads, or the other requests, which take longer to clear.
     *
     * @param calls in the order of their deadlines
     */
    private record Lane(SourceRounds rounds, Duration timeout, SequencedSet<Call> calls) {}

    private record Wait(BooleanSupplier isOver, Runnable next) {}

    private final FollowContext context;
    private final TaskLoop loop;
    private final Runnable wake;
    private final Semaphore room = new Semaphore(PENDING_MAX);
    private final AtomicBoolean hasApplied = new AtomicBoolean();
    private volatile boolean mayBeConnected;

    // The agent's thread owns the rest.
    private final Scope scope;
    private final Lane reads;
    private final Lane writes;

    public SourceForwarder(FollowContext context, Cluster cluster, Runnable wake) {
        this.context = context;
        this.loop = new TaskLoop(context.clock(), wake);
        this.wake = wake;
        this.scope = new Scope(loop);
        this.reads = newLane(null, READ_TIMEOUT);
        this.writes = newLane(cluster, WRITE_TIMEOUT);
    }

    private Lane newLane(@Nullable Cluster cluster, Duration timeout) {
        return new Lane(new SourceRounds(context, scope, cluster), timeout, new LinkedHashSet<>());
    }

    /**
     * Passes null to {@code callback} once the store has all that the source had acknowledged
     * before this call, or else the reason why not. Call it after a linearizable read of the
     * standby's own log has shown that it is not promoted.
     */
    public void awaitRevision(Consumer<@Nullable String> callback) {
        CompletableFuture<?> _ =
                start(new Read())
                        .thenAccept(how ->
                                callback.accept(
                                        how instanceof Forwarded.NotSent(String why) ? why : null));
    }

    /**
     * Yields the outcome, that of a write once this member has applied it. The result never fails.
     *
     * @param authorize judges the caller by this member's users, which are then at least as new as
     *     the source's were at this call. If it fails, the request is not sent
     */
    public CompletableFuture<Forwarded> forward(
            SourceRequest request, Supplier<CompletableFuture<@Nullable Refusal>> authorize) {
        return start(new Request(request, authorize));
    }

    /** Completes when this member has the users that the source had at this call. */
    public CompletableFuture<?> awaitUsers() {
        mayBeConnected = true;
        return loop.call(() -> writes.rounds.next(false));
    }

    private CompletableFuture<Forwarded> start(Call call) {
        if (room.tryAcquire()) {
            loop.execute(() -> {
                mayBeConnected = true;
                call.restartTimeout();
                call.admit();
            });
        } else {
            call.outcome.complete(new Forwarded.NotSent("too many requests wait for it"));
        }
        return call.outcome;
    }

    /** Called after each batch of commands. */
    public void onApplied() {
        if (room.availablePermits() < PENDING_MAX
                || (mayBeConnected && !context.machine().isStandby())) {
            hasApplied.set(true);
            wake.run();
        }
    }

    @Override
    public boolean doWork() {
        boolean more = loop.runSome();
        boolean mustReview = hasApplied.getAndSet(false);
        boolean isOwn = mustReview && isOwn();
        for (Lane lane : List.of(reads, writes)) {
            if (mustReview) {
                List.copyOf(lane.calls).forEach(call -> call.review(isOwn));
            }
            if (isOwn) {
                lane.rounds.disconnect();
                mayBeConnected = false;
            }
            while (nanosLeft(lane) <= 0) {
                lane.calls.getFirst().onDeadline();
            }
        }
        return more;
    }

    private long nanosLeft(Lane lane) {
        return lane.calls.isEmpty()
                ? Long.MAX_VALUE
                : lane.calls.getFirst().deadlineNanos - context.clock().now();
    }

    private StandbyState state() {
        return context.machine().state();
    }

    /** A new cluster with {@code --follow} is about to become a standby. */
    private boolean isOwn() {
        return (context.source().configured().isEmpty() || !context.machine().isUnused())
                && !state().isStandby();
    }

    private boolean hasReached(long revision) {
        return context.machine().store().revision() >= revision;
    }

    /** Whether a fork has passed over a revision of the source, as a forced promotion may. */
    private boolean isLost(long revision) {
        Store store = context.machine().store();
        return store.revision() < revision
                || store.histories().gapAt(revision) != null
                || (isOwn() && revision > state().promotion().lastRevision());
    }

    /** A client's request, from its arrival to its outcome. A promotion hands it back. */
    private abstract class Call {
        final Lane lane;
        final CompletableFuture<Forwarded> outcome = new CompletableFuture<>();
        @Nullable Wait wait;

        /** The outcome at the deadline. It is unknown from the moment that a write is sent. */
        Forwarded fallback = new Forwarded.NotSent("the source does not respond");

        private long deadlineNanos;
        private boolean isExtended;

        Call(Lane lane) {
            this.lane = lane;
        }

        abstract void onCleared(Clearance clearance);

        abstract void onNotCleared(StandbyException failure);

        final void admit() {
            review(isOwn());
            if (!outcome.isDone()) {
                after(lane.rounds.next(false), this::onCleared, this::onNotCleared);
            }
        }

        final void restartTimeout() {
            deadlineNanos = context.clock().now() + lane.timeout.toNanos();
            lane.calls.addLast(this);
        }

        /** With a second timeout, a write outlasts an attempt at a promotion. */
        void onDeadline() {
            if (!isExtended && state().attempt().isActive()) {
                isExtended = true;
                restartTimeout();
            } else {
                end(fallback);
            }
        }

        final void review(boolean isOwn) {
            Wait current = wait;
            if (isOwn && !(fallback instanceof Forwarded.Unknown)) {
                end(new Forwarded.Own());
            } else if (current != null && (isOwn || current.isOver.getAsBoolean())) {
                wait = null;
                current.next.run();
            }
        }

        /** Runs {@code next} once the log has brought the condition about, or a promotion. */
        final void when(BooleanSupplier condition, Runnable next) {
            wait = new Wait(condition, next);
            review(isOwn());
        }

        final void awaitStore(long revision, Runnable next) {
            fallback = new Forwarded.NotSent("the standby has not reached revision " + revision);
            when(() -> hasReached(revision), next);
        }

        /** Continues after a step on the agent's thread, unless the call has ended meanwhile. */
        final <T> void after(
                CompletableFuture<T> step, Consumer<T> next, Consumer<StandbyException> onFailure) {
            CompletableFuture<?> _ =
                    step.whenComplete((result, thrown) -> {
                        if (thrown == null && !outcome.isDone()) {
                            next.accept(result);
                        } else if (!outcome.isDone()) {
                            onFailure.accept(StandbyException.of(thrown));
                        }
                    });
        }

        final void end(Forwarded how) {
            wait = null;
            if (lane.calls.remove(this)) {
                room.release();
                outcome.complete(how);
            }
        }
    }

    private final class Read extends Call {
        private int attempts;

        Read() {
            super(reads);
        }

        @Override
        void onCleared(Clearance clearance) {
            awaitStore(clearance.revision(), () -> end(new Forwarded.Own()));
        }

        @Override
        void onNotCleared(StandbyException failure) {
            if (++attempts < READ_ATTEMPTS_MAX || isOwn()) {
                admit();
            } else {
                end(new Forwarded.NotSent(failure.reason()));
            }
        }

        @Override
        void onDeadline() {
            if (wait == null) {
                lane.rounds.disconnect(); // The next round may find a member that responds.
            }
            end(fallback);
        }
    }

    private final class Request extends Call {
        private final SourceRequest request;
        private final Supplier<CompletableFuture<@Nullable Refusal>> authorize;
        private boolean hasBeenSent;

        /** That of the leader's session when the request was sent. */
        private long token;

        Request(SourceRequest request, Supplier<CompletableFuture<@Nullable Refusal>> authorize) {
            super(writes);
            this.request = request;
            this.authorize = authorize;
        }

        @Override
        void onNotCleared(StandbyException failure) {
            retry(new Forwarded.NotSent(failure.reason()));
            if (failure.kind() == StandbyException.Kind.DIVERGED) {
                end(fallback);
            }
        }

        private void retry(Forwarded withoutEffect) {
            fallback = withoutEffect;
            pause(this::admit);
            review(isOwn());
        }

        private void pause(Runnable next) {
            after(scope.sleep(RETRY_PAUSE), _ -> next.run(), _ -> {});
        }

        @Override
        void onCleared(Clearance clearance) {
            if (fallback instanceof Forwarded.Rejected && state().attempt().fenceId() == 0) {
                // The round has read the log, which has an attempt before the source has its fence.
                end(fallback);
            } else {
                // A lease's keys decide which users may use it, but a renewal cannot wait.
                boolean renews = request instanceof SourceRequest.LeaseQuery query && query.renew();
                awaitStore(renews ? 0 : clearance.revision(), () -> judge(clearance));
            }
        }

        private void judge(Clearance clearance) {
            after(
                    scope.await(authorize.get().thenApply(Optional::ofNullable)),
                    denied ->
                            denied.map(Forwarded.Denied::new)
                                    .ifPresentOrElse(this::end, () -> send(clearance)),
                    failure -> end(new Forwarded.NotSent(failure.reason())));
        }

        private void send(Clearance clearance) {
            if (request instanceof SourceRequest.LeaseQuery) {
                fallback = new Forwarded.NotSent("the source does not respond");
                after(lane.rounds.send(request, clearance), this::onReply, this::onNotCleared);
            } else if (state().attempt().isActive() || isOwn()) {
                fallback = new Forwarded.NotSent("a promotion has fenced it");
                when(() -> !state().attempt().isActive(), this::admit);
            } else {
                if (!hasBeenSent) {
                    restartTimeout();
                }
                hasBeenSent = true;
                token = state().token();
                fallback = new Forwarded.Unknown();
                after(lane.rounds.send(request, clearance), this::onReply, _ -> end(fallback));
            }
        }

        private void onReply(Forwarded reply) {
            if (reply instanceof Forwarded.NotSent
                    || (reply instanceof Forwarded.Rejected rejected && rejected.isFence())) {
                retry(reply);
            } else if (request instanceof SourceRequest.LeaseQuery) {
                end(isOwn() ? new Forwarded.Own() : reply);
            } else if (reply instanceof Forwarded.Answered answer) {
                when(() -> hasReached(answer.result().revision()), () -> complete(answer));
            } else {
                end(reply);
            }
        }

        /** Brings into the store what the leader's watch does not carry. */
        private void complete(Forwarded.Answered answer) {
            switch (request) {
                case SourceRequest _ when isLost(answer.result().revision()) -> end(fallback);
                case SourceRequest.ChangeUsers _ -> awaitChangedUsers(answer);
                case SourceRequest.Write(LeaseGrant grant) ->
                        replicate(setLease(grant.id(), answer.grantedTtl()), answer);
                case SourceRequest.Write(LeaseRevoke revoke) ->
                        replicate(setLease(revoke.id(), 0), answer);
                case SourceRequest.Write(Compact compact) ->
                        replicate(new StandbyCommand.CompactTo(compact.revision()), answer);
                default -> end(answer);
            }
        }

        private static StandbyCommand setLease(long id, long ttl) {
            return new StandbyCommand.SetLeases(List.of(new LeaseTtl(id, ttl)));
        }

        /**
         * An attempt polls the source for the last time, which nothing older may follow. If the
         * command has no effect, a new session or a planned promotion has polled in its place.
         */
        private void replicate(StandbyCommand copy, Forwarded.Answered answer) {
            when(
                    () -> !state().attempt().isActive(),
                    () ->
                            after(
                                    scope.await(
                                            context.host()
                                                    .propose(StandbyCodec.encode(token, copy))),
                                    _ -> end(state().promotion().isForced() ? fallback : answer),
                                    _ -> end(fallback)));
        }

        /** etcd's fence lets these changes through, so a promotion may have missed this one. */
        private void awaitChangedUsers(Forwarded.Answered answer) {
            if (isOwn()) {
                end(fallback);
            } else {
                after(
                        lane.rounds.next(true),
                        _ -> end(answer),
                        _ -> pause(() -> awaitChangedUsers(answer)));
            }
        }
    }

    @Override
    public long patience(long usual) {
        return loop.patience(Math.clamp(Math.min(nanosLeft(reads), nanosLeft(writes)), 0, usual));
    }

    @Override
    public void close() {
        scope.close();
        for (Lane lane : List.of(reads, writes)) {
            List.copyOf(lane.calls).forEach(call -> call.end(call.fallback));
            lane.rounds.disconnect();
        }
    }
}
