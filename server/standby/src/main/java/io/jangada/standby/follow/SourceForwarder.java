package io.jangada.standby.follow;

import io.jangada.kv.Compact;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Refusal;
import io.jangada.kv.store.Store;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.raft.Bytes;
import io.jangada.standby.follow.ForwardingRounds.Clearance;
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
 * Takes the requests of a member's clients to the source, and answers a write once the member has
 * applied it. A write is sent again only if it has provably had no effect. Its turns never block.
 */
public final class SourceForwarder implements Agent, AutoCloseable {
    /** As in etcd. It applies until a request is sent, and again from then on. */
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(7).toNanos();

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final int PENDING_MAX = 1 << 16;

    /** The standby's own cluster. No method blocks. */
    public interface Cluster {
        /** Makes a linearizable read of the cluster's log, and yields whether it has succeeded. */
        CompletableFuture<Boolean> catchUp();

        /** Runs {@link SourceFollower#syncUsers} on the leader. */
        CompletableFuture<?> syncUsers(boolean exactly);
    }

    private record Wait(BooleanSupplier isOver, Runnable next) {}

    private final FollowContext context;
    private final TaskLoop loop;
    private final Runnable wake;
    private final Semaphore room = new Semaphore(PENDING_MAX);
    private final AtomicBoolean hasApplied = new AtomicBoolean();

    // The agent's thread owns the rest.
    private final Scope scope;
    private final ForwardingRounds rounds;

    /** In the order of their deadlines. */
    private final SequencedSet<Call> calls = new LinkedHashSet<>();

    public SourceForwarder(FollowContext context, Cluster cluster, Runnable wake) {
        this.context = context;
        this.loop = new TaskLoop(context.clock(), wake);
        this.wake = wake;
        this.scope = new Scope(loop);
        this.rounds = new ForwardingRounds(context, cluster, scope);
    }

    /**
     * Any thread may call this. The result never fails.
     *
     * @param authorize judges the caller by this member's users, which are then at least as new as
     *     the source's were at this call. If it fails, the request is not sent
     */
    public CompletableFuture<Forwarded> forward(
            SourceRequest request, Supplier<CompletableFuture<@Nullable Refusal>> authorize) {
        if (!room.tryAcquire()) {
            return CompletableFuture.completedFuture(
                    new Forwarded.NotSent("too many requests wait for it"));
        }
        Call call = new Call(request, authorize);
        loop.execute(call::start);
        return call.outcome;
    }

    /** Completes when this member has the users that the source had at this call. Any thread. */
    public CompletableFuture<?> awaitUsers() {
        return loop.call(() -> rounds.next(false));
    }

    /** Called after each batch of commands, on any thread. */
    public void onApplied() {
        if (room.availablePermits() < PENDING_MAX || rounds.isConnected()) {
            hasApplied.set(true);
            wake.run();
        }
    }

    @Override
    public boolean doWork() {
        boolean more = loop.runSome();
        if (hasApplied.getAndSet(false)) {
            boolean isOwn = isOwn();
            List.copyOf(calls).forEach(call -> call.review(isOwn));
            if (isOwn) {
                rounds.disconnect();
            }
        }
        while (!calls.isEmpty() && context.clock().now() - calls.getFirst().deadlineNanos >= 0) {
            calls.getFirst().onDeadline();
        }
        return more;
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

    /** One request, from its arrival to its outcome. */
    private final class Call {
        private final SourceRequest request;
        private final Supplier<CompletableFuture<@Nullable Refusal>> authorize;
        private final CompletableFuture<Forwarded> outcome = new CompletableFuture<>();
        private long deadlineNanos;
        private boolean isExtended;
        private boolean hasBeenSent;
        private @Nullable Wait wait;

        /** The outcome at the deadline. It is unknown from the moment that a write is sent. */
        private Forwarded fallback = new Forwarded.NotSent("it does not respond");

        Call(SourceRequest request, Supplier<CompletableFuture<@Nullable Refusal>> authorize) {
            this.request = request;
            this.authorize = authorize;
        }

        private void start() {
            restartTimeout();
            admit();
        }

        private void restartTimeout() {
            deadlineNanos = context.clock().now() + TIMEOUT_NANOS;
            calls.addLast(this);
        }

        /** A second timeout outlasts an attempt at a promotion. */
        private void onDeadline() {
            if (!isExtended && state().attempt().isActive()) {
                isExtended = true;
                restartTimeout();
            } else {
                end(fallback);
            }
        }

        private void review(boolean isOwn) {
            Wait current = wait;
            if (isOwn && !(fallback instanceof Forwarded.Unknown)) {
                end(new Forwarded.Own());
            } else if (current != null && current.isOver.getAsBoolean()) {
                wait = null;
                current.next.run();
            }
        }

        /** Runs {@code next} once the condition holds, which only the log can bring about. */
        private void when(BooleanSupplier condition, Runnable next) {
            wait = new Wait(condition, next);
            review(isOwn());
        }

        /** Continues after a step on the agent's thread, unless the call has ended meanwhile. */
        private <T> void after(
                CompletableFuture<T> step, Consumer<T> next, Consumer<StandbyException> onFailure) {
            CompletableFuture<?> _ =
                    step.whenComplete((result, thrown) -> {
                        if (outcome.isDone()) {
                            return;
                        }
                        if (thrown == null) {
                            next.accept(result);
                        } else {
                            onFailure.accept(StandbyException.of(thrown));
                        }
                    });
        }

        private void pause(Runnable next) {
            after(scope.sleep(RETRY_PAUSE), _ -> next.run(), _ -> {});
        }

        private void admit() {
            if (isOwn()) {
                end(new Forwarded.Own());
            } else {
                after(rounds.next(false), this::onCleared, this::onNotCleared);
            }
        }

        private void onNotCleared(StandbyException failure) {
            Forwarded notSent = new Forwarded.NotSent(failure.reason());
            if (failure.kind() == StandbyException.Kind.DIVERGED && !isOwn()) {
                end(notSent);
            } else {
                retry(notSent);
            }
        }

        private void retry(Forwarded withoutEffect) {
            fallback = withoutEffect;
            pause(this::admit);
            review(isOwn());
        }

        /** The round has read the log, which has an attempt before the source has its fence. */
        private void onCleared(Clearance clearance) {
            if (fallback instanceof Forwarded.Rejected && state().attempt().fenceId() == 0) {
                end(fallback);
                return;
            }
            // The keys of a lease decide who may use it. A renewal cannot wait for a late store.
            boolean isRenewal = request instanceof SourceRequest.LeaseQuery query && query.renew();
            fallback = new Forwarded.NotSent("the standby has not caught up with it");
            when(
                    () -> isRenewal || hasReached(clearance.revision()),
                    () ->
                            after(
                                    scope.await(authorize.get().thenApply(Optional::ofNullable)),
                                    denied -> onJudged(denied.orElse(null), clearance),
                                    failure -> end(new Forwarded.NotSent(failure.reason()))));
        }

        private void onJudged(@Nullable Refusal denied, Clearance clearance) {
            boolean isQuery = request instanceof SourceRequest.LeaseQuery;
            if (denied != null) {
                end(new Forwarded.Denied(denied));
            } else if (!isQuery && state().attempt().isActive()) {
                fallback = new Forwarded.NotSent("a promotion has fenced it");
                when(() -> !state().attempt().isActive(), this::admit);
            } else if (isOwn() || !rounds.holds(clearance)) {
                admit();
            } else if (isQuery) {
                after(rounds.send(request), this::onQueried, this::onNotCleared);
            } else {
                send();
            }
        }

        private void onQueried(Forwarded reply) {
            if (isWithoutEffect(reply)) {
                retry(reply);
            } else {
                end(isOwn() ? new Forwarded.Own() : reply);
            }
        }

        private static boolean isWithoutEffect(Forwarded reply) {
            return reply instanceof Forwarded.NotSent
                    || (reply instanceof Forwarded.Rejected rejected && rejected.isFence());
        }

        private void send() {
            long token = state().token();
            // A source that refuses every attempt must not keep a call forever.
            if (!hasBeenSent) {
                restartTimeout();
            }
            hasBeenSent = true;
            fallback = new Forwarded.Unknown();
            after(rounds.send(request), reply -> onReply(reply, token), _ -> end(fallback));
        }

        private void onReply(Forwarded reply, long token) {
            if (reply instanceof Forwarded.Answered answer) {
                when(
                        () -> hasReached(answer.result().revision()) || isOwn(),
                        () -> complete(answer, token));
            } else if (isWithoutEffect(reply)) {
                retry(reply);
            } else {
                end(reply);
            }
        }

        /** Brings into the store what the leader's watch does not carry. */
        private void complete(Forwarded.Answered answer, long token) {
            StandbyCommand copy = copyOf(answer);
            if (isLost(answer.result().revision())) {
                end(fallback);
            } else if (request instanceof SourceRequest.ChangeUsers) {
                awaitChangedUsers(answer);
            } else if (copy == null) {
                end(answer);
            } else {
                // An attempt polls the source for the last time, which nothing older may follow.
                when(
                        () -> !state().attempt().isActive() || isOwn(),
                        () -> replicate(StandbyCodec.encode(token, copy), answer));
            }
        }

        private @Nullable StandbyCommand copyOf(Forwarded.Answered answer) {
            return switch (request) {
                case SourceRequest.Write(LeaseGrant grant) ->
                        new StandbyCommand.SetLeases(
                                List.of(new LeaseTtl(grant.id(), answer.grantedTtl())));
                case SourceRequest.Write(LeaseRevoke revoke) ->
                        new StandbyCommand.SetLeases(List.of(new LeaseTtl(revoke.id(), 0)));
                case SourceRequest.Write(Compact compact) ->
                        new StandbyCommand.CompactTo(compact.revision());
                default -> null;
            };
        }

        /** If it has no effect, a new session or a planned promotion polls the source anyway. */
        private void replicate(Bytes copy, Forwarded.Answered answer) {
            after(
                    scope.await(context.host().propose(copy)),
                    _ -> end(isOwn() && state().promotion().isForced() ? fallback : answer),
                    _ -> end(fallback));
        }

        /** etcd's fence lets these changes through, so a promotion may have missed this one. */
        private void awaitChangedUsers(Forwarded.Answered answer) {
            if (isOwn()) {
                end(fallback);
            } else {
                after(
                        rounds.next(true),
                        _ -> end(answer),
                        _ -> pause(() -> awaitChangedUsers(answer)));
            }
        }

        private void end(Forwarded how) {
            wait = null;
            if (calls.remove(this)) {
                room.release();
                outcome.complete(how);
            }
        }
    }

    @Override
    public long patience(long usual) {
        long nowNanos = context.clock().now();
        return loop.patience(
                calls.isEmpty()
                        ? usual
                        : Math.clamp(calls.getFirst().deadlineNanos - nowNanos, 0, usual));
    }

    @Override
    public void close() {
        List.copyOf(calls).forEach(call -> call.end(call.fallback));
        scope.close();
        rounds.disconnect();
    }
}
