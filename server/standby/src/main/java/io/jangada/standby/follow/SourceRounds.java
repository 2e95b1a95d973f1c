package io.jangada.standby.follow;

import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * Keeps one connection of a {@link SourceForwarder}, and asks the source where it is. The requests
 * that arrive during one round share the next.
 */
final class SourceRounds {
    /** A connection that closes when the rounds have left it and its last request has ended. */
    private final class Link {
        final String endpoints = context.endpoints();
        final SourceConnection connection =
                context.source().connect(endpoints, context.machine().state().route().members());
        int users = 1;

        void release() {
            if (--users == 0) {
                connection.close();
            }
        }
    }

    /** A connection on which the source has continued the store, and its revision then. */
    record Clearance(Link link, long revision) {}

    private final FollowContext context;
    private final Scope scope;
    private final SourceForwarder.@Nullable Cluster cluster;
    private final SerialRounds rounds = new SerialRounds();

    /** The round that has yet to begin, if any. */
    private @Nullable CompletableFuture<Clearance> next;

    private boolean isNextExact;
    private @Nullable Link link;

    /**
     * @param cluster unless null, a round also proves that the member knows of every promotion, and
     *     that its users are as new as the source's
     */
    SourceRounds(FollowContext context, Scope scope, SourceForwarder.@Nullable Cluster cluster) {
        this.context = context;
        this.scope = scope;
        this.cluster = cluster;
    }

    /**
     * Returns a round that begins after this call.
     *
     * @param exactly whether the users have changed, even if the source does not show it
     */
    CompletableFuture<Clearance> next(boolean exactly) {
        isNextExact |= exactly;
        if (next == null) {
            // The tasks that are queued already come first, and so join it.
            next = rounds.run(() -> scope.await(Scope.done()).thenCompose(_ -> begin()));
        }
        return next;
    }

    private CompletableFuture<Clearance> begin() {
        boolean exactly = isNextExact;
        isNextExact = false;
        next = null;
        StandbyState state = context.machine().state();
        if (state.phase() == StandbyState.Phase.STOPPED) {
            throw StandbyException.diverged("the standby has stopped following");
        } else if (context.endpoints().isEmpty()) {
            throw StandbyException.failed("this member " + FollowContext.NO_SOURCE);
        } else if (!state.isStandby() || !state.hasCopy()) {
            throw StandbyException.failed("the standby has no copy of it yet");
        }
        if (link == null || !link.endpoints.equals(context.endpoints())) {
            disconnect();
            link = new Link();
        }
        CompletableFuture<Clearance> cleared = locate(link, state);
        return cluster == null
                ? cleared
                : cleared.thenCombine(catchUp(cluster), (clearance, _) -> clearance)
                        .thenCompose(clearance ->
                                syncUsers(cluster, clearance.link.connection, exactly)
                                        .thenApply(_ -> clearance));
    }

    private CompletableFuture<Clearance> locate(Link at, StandbyState state) {
        long ownRevision = context.machine().store().revision();
        return ask(
                at.connection
                        .position()
                        .thenApply(position -> {
                            SourceMonitor.requireContinuation(state.mark(), ownRevision, position);
                            return new Clearance(at, position.revision());
                        }));
    }

    private CompletableFuture<Void> catchUp(SourceForwarder.Cluster own) {
        return scope.await(own.catchUp())
                .thenAccept(hasRead -> {
                    if (!hasRead) {
                        throw StandbyException.failed("the standby's own cluster has no quorum");
                    }
                });
    }

    private CompletableFuture<Void> syncUsers(
            SourceForwarder.Cluster own, SourceConnection source, boolean exactly) {
        return hasCurrentUsers(source)
                .thenCompose(areCurrent ->
                        areCurrent && !exactly
                                ? Scope.done()
                                : scope.await(own.syncUsers(exactly))
                                        .thenCompose(_ -> catchUp(own)));
    }

    /** While authentication is off on both sides, the users decide nothing. */
    private CompletableFuture<Boolean> hasCurrentUsers(SourceConnection source) {
        if (!context.machine().auth().enabled()) {
            return ask(source.isAuthEnabled()).thenApply(isEnabled -> !isEnabled);
        }
        return ask(source.authVersion(true))
                .thenApply(now -> now.text().equals(context.machine().state().auth().version()));
    }

    private <T> CompletableFuture<T> ask(CompletableFuture<T> call) {
        return scope.await(call)
                .whenComplete((_, thrown) -> {
                    if (thrown != null) {
                        disconnect();
                    }
                });
    }

    CompletableFuture<Forwarded> send(SourceRequest request, Clearance clearance) {
        Link used = clearance.link;
        if (!used.equals(link)) {
            return CompletableFuture.completedFuture(
                    new Forwarded.NotSent("the connection is closed"));
        }
        used.users++;
        return scope.await(used.connection.forward(request)).whenComplete((_, _) -> used.release());
    }

    /** Lets the requests in flight end, whose outcomes would otherwise be unknown. */
    void disconnect() {
        if (link != null) {
            link.release();
            link = null;
        }
    }
}
