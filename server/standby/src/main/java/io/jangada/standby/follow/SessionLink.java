package io.jangada.standby.follow;

import io.jangada.kv.Lease;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.store.Store;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.raft.Bytes;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The two ends of a session: its connection to the source, and its fencing token in the standby's
 * log. The first failure of any of the session's activities ends it.
 */
final class SessionLink {
    final FollowContext context;
    final Scope scope;

    /** Fails when the link is closed. */
    final CompletableFuture<Void> closed = new CompletableFuture<>();

    private final long token;
    private @Nullable SourceConnection connection;
    private @Nullable StandbyException failure;

    SessionLink(FollowContext context, TaskLoop loop) {
        this.context = context;
        this.scope = new Scope(loop);
        this.token = context.random().getAsLong();
    }

    StandbyState state() {
        return context.machine().state();
    }

    Store store() {
        return context.machine().store();
    }

    /** The TTL of a lease in the store, or 0 if it has no such lease. */
    long heldTtl(long id) {
        Lease lease = store().lease(id);
        return lease == null ? 0 : lease.ttl();
    }

    SourceConnection connection() {
        if (connection == null) {
            connection = context.source().connect(context.endpoints(), state().route().members());
        }
        return connection;
    }

    /** Makes this link's calls go to another cluster than the current source. */
    void connectTo(String endpoints) {
        connection = context.source().connect(endpoints, List.of());
    }

    <T> CompletableFuture<T> askControl(Function<SourceControl, CompletableFuture<T>> call) {
        return ask(source -> call.apply(source.control()));
    }

    <T> CompletableFuture<T> ask(Function<SourceConnection, CompletableFuture<T>> call) {
        return scope.await(call.apply(connection()));
    }

    /** From its completion on, no other session changes the store while this one can. */
    CompletableFuture<Void> claim() {
        String configured = context.source().configured();
        boolean goesByFlag = !configured.isEmpty() && state().route().assigned().isEmpty();
        return propose(new StandbyCommand.Claim(goesByFlag ? configured : state().source()));
    }

    /** Completes when this member has applied the command, and fails unless it had its effect. */
    CompletableFuture<Void> propose(StandbyCommand command) {
        return propose(command, "another member has begun to follow");
    }

    /** Like the above, with the reason for a command that has had no effect. */
    CompletableFuture<Void> propose(StandbyCommand command, String reason) {
        return tryPropose(command)
                .thenAccept(hadEffect -> {
                    if (!hadEffect) {
                        throw StandbyException.failed(reason);
                    }
                });
    }

    /** Yields whether the command had its effect, once this member has applied it. */
    CompletableFuture<Boolean> tryPropose(StandbyCommand command) {
        return scope.await(context.host().propose(StandbyCodec.encode(token, command)))
                .thenApply(outcome ->
                        switch (outcome) {
                            case Outcome.Refused<Result>(Reason why) ->
                                    throw StandbyException.failed(
                                            "the cluster's own log has not taken a command: "
                                                    + why);
                            case Outcome.Applied<Result>(_, Result result) ->
                                    !(result instanceof Refusal);
                        });
    }

    /**
     * Stages {@code bytes} in pieces, up to the last {@code keptMax} or fewer, which it returns.
     */
    CompletableFuture<Bytes> stage(boolean isCopy, Bytes bytes, int keptMax) {
        if (bytes.size() <= keptMax) {
            return CompletableFuture.completedFuture(bytes);
        }
        int end = Math.min(bytes.size(), context.pieceBytes());
        return propose(new StandbyCommand.Stage(isCopy, bytes.slice(0, end)))
                .thenCompose(_ -> stage(isCopy, bytes.slice(end, bytes.size()), keptMax));
    }

    /** Runs a request that has this link to itself. Completing the future closes the link. */
    <T> CompletableFuture<T> serve(Function<SessionLink, CompletableFuture<T>> request) {
        CompletableFuture<T> result = Scope.done().thenCompose(_ -> request.apply(this));
        CompletableFuture<?> _ = result.whenComplete((_, _) -> close());
        return result;
    }

    /** Ends the session if {@code activity} fails. */
    void supervise(CompletableFuture<?> activity) {
        CompletableFuture<?> _ =
                activity.whenComplete((_, thrown) -> {
                    if (thrown != null && failure == null) {
                        failure = StandbyException.of(thrown);
                        close();
                    }
                });
    }

    /** Why the session has ended, or null. */
    @Nullable StandbyException failure() {
        return failure;
    }

    void close() {
        scope.close();
        closed.completeExceptionally(StandbyException.failed("the leader's session has ended"));
        if (connection != null) {
            connection.close();
        }
    }
}
