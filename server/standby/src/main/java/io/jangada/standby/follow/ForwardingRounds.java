package io.jangada.standby.follow;

import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a {@link SourceForwarder}'s connection, and clears requests for it. A round proves that the
 * member knows of every promotion, that the source continues its store, and that its users are as
 * new as the source's. The requests that arrive during one round share the next.
 */
final class ForwardingRounds {
    /** A connection that closes when the rounds have left it and its last request has ended. */
    private static final class Link {
        final SourceConnection connection;
        final String endpoints;
        int users = 1;

        Link(SourceConnection connection, String endpoints) {
            this.connection = connection;
            this.endpoints = endpoints;
        }

        void release() {
            if (--users == 0) {
                connection.close();
            }
        }
    }

    /** The connection that a round has checked, and the source's revision then. */
    record Clearance(SourceConnection connection, long revision) {}

    private final FollowContext context;
    private final SourceForwarder.Cluster cluster;
    private final Scope scope;
    private final SerialRounds rounds = new SerialRounds();

    /** The round that has yet to begin, if any. */
    private @Nullable CompletableFuture<Clearance> next;

    private boolean isNextExact;
    private volatile @Nullable Link link;

    ForwardingRounds(FollowContext context, SourceForwarder.Cluster cluster, Scope scope) {
        this.context = context;
        this.cluster = cluster;
        this.scope = scope;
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
        }
        CompletableFuture<Void> caughtUp = catchUp();
        if (state.phase() != StandbyState.Phase.FOLLOWING || !state.hasCopy()) {
            throw StandbyException.failed("the standby has no copy of it yet");
        }
        SourceConnection source = connection();
        long ownRevision = context.machine().store().revision();
        return ask(source.position())
                .thenCompose(position -> {
                    requireContinuation(state, ownRevision, position);
                    return caughtUp.thenCompose(_ -> hasCurrentUsers(source))
                            .thenCompose(has -> has && !exactly ? Scope.done() : sync(exactly))
                            .thenApply(_ -> new Clearance(source, position.revision()));
                });
    }

    private void requireContinuation(
            StandbyState state, long ownRevision, SourceConnection.Position position) {
        try {
            SourceMonitor.requireContinuation(state.mark(), ownRevision, position);
        } catch (StandbyException other) {
            disconnect();
            throw other;
        }
    }

    private CompletableFuture<Void> catchUp() {
        return scope.await(cluster.catchUp())
                .thenAccept(hasRead -> {
                    if (!hasRead) {
                        throw StandbyException.failed("the standby's own cluster has no quorum");
                    }
                });
    }

    /** While authentication is off on both sides, the users decide nothing. */
    private CompletableFuture<Boolean> hasCurrentUsers(SourceConnection source) {
        if (!context.machine().auth().enabled()) {
            return ask(source.isAuthEnabled()).thenApply(isEnabled -> !isEnabled);
        }
        return ask(source.authVersion(true))
                .thenApply(now -> now.text().equals(context.machine().state().auth().version()));
    }

    private CompletableFuture<Void> sync(boolean exactly) {
        return scope.await(cluster.syncUsers(exactly)).thenCompose(_ -> catchUp());
    }

    private SourceConnection connection() {
        String endpoints = context.endpoints();
        if (endpoints.isEmpty()) {
            throw StandbyException.failed("this member " + FollowContext.NO_SOURCE);
        }
        Link current = link;
        if (current == null || !current.endpoints.equals(endpoints)) {
            disconnect();
            var members = context.machine().state().route().members();
            current = new Link(context.source().connect(endpoints, members), endpoints);
            link = current;
        }
        return current.connection;
    }

    private <T> CompletableFuture<T> ask(CompletableFuture<T> call) {
        return scope.await(call)
                .whenComplete((_, thrown) -> {
                    if (thrown != null) {
                        disconnect();
                    }
                });
    }

    /** Whether {@link #send} would use the connection that the round has checked. */
    boolean holds(Clearance clearance) {
        Link current = link;
        return current != null && current.connection.equals(clearance.connection);
    }

    CompletableFuture<Forwarded> send(SourceRequest request) {
        Link used = Objects.requireNonNull(link);
        used.users++;
        return scope.await(used.connection.forward(request)).whenComplete((_, _) -> used.release());
    }

    /** Any thread may call this. */
    boolean isConnected() {
        return link != null;
    }

    /** Lets the requests in flight end, whose outcomes would otherwise be unknown. */
    void disconnect() {
        Link current = link;
        link = null;
        if (current != null) {
            current.release();
        }
    }
}
