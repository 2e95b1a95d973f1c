package io.jangada.embedded.internal.client;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.internal.member.RaftExceptions;
import io.jangada.embedded.internal.remote.ClientRequest;
import io.jangada.embedded.internal.remote.ClientResponse;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.RequestTracker;
import io.jangada.node.session.SessionId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * A client's route to one group, and its session there. Requests go to the leader. Since every
 * member forwards, a failure just moves on to the next one. The client's event loop owns it.
 */
public final class RemoteGroup {
    private static final long REFRESH_NANOS = Duration.ofMillis(500).toNanos();
    private static final long RETRY_LEADER_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final RemoteCluster cluster;
    private final long id;

    // Separate, because a group that takes no commands may still answer queries.
    private final SendWindow commands;
    private final SendWindow queries;

    private ClientResponse.Route route = new ClientResponse.Route(0, List.of());

    /** The position in the route of the member in use; at its end, all have failed. */
    private int position;

    private @Nullable CompletableFuture<String> search;
    private long searchedNanos;
    private long failedNanos;
    private @Nullable CompletableFuture<RequestTracker> session;

    public RemoteGroup(RemoteCluster cluster, long id) {
        this.cluster = cluster;
        this.id = id;
        this.commands = new SendWindow(cluster.bytesInFlight);
        this.queries = new SendWindow(cluster.bytesInFlight);
    }

    SendWindow.Permit enqueue(ClientRequest request) {
        return (request.kind() == ClientRequest.Kind.PROPOSE ? commands : queries)
                .enqueue(request.payload().size());
    }

    /** A task of its own, so that requests that end together do not start each other. */
    void releaseAfter(CompletableFuture<?> attempt, SendWindow.Permit permit) {
        var unused =
                attempt.whenCompleteAsync(
                        (response, failure) -> permit.release(), cluster.channels.loop());
    }

    private @Nullable String current() {
        return position < route.addresses().size() ? route.addresses().get(position) : null;
    }

    /** Completes with the port for the next attempt. */
    CompletableFuture<String> target() {
        String port = current();
        return port != null ? CompletableFuture.completedFuture(port) : search();
    }

    List<String> portsBesides(String port) {
        return route.addresses().stream().filter(other -> !other.equals(port)).toList();
    }

    private CompletableFuture<String> search() {
        if (search == null || search.isDone()) {
            searchedNanos = System.nanoTime();
            search = GroupSearch.run(cluster, id, route.addresses()).thenApply(this::adopt);
        }
        return search;
    }

    /** Searches in the background, while requests keep their route. */
    private void refresh() {
        if (System.nanoTime() - searchedNanos > REFRESH_NANOS) {
            var unused = search();
        }
    }

    private boolean isTimeToRetryLeader() {
        return position > 0 && System.nanoTime() - failedNanos > RETRY_LEADER_NANOS;
    }

    /** A follower keeps serving for a while if the client could not use the same leader. */
    private String adopt(ClientResponse.Route found) {
        String port = current();
        boolean sameLeader =
                port != null && found.addresses().getFirst().equals(route.addresses().getFirst());
        position =
                sameLeader && !isTimeToRetryLeader()
                        ? Math.max(0, found.addresses().indexOf(port))
                        : 0;
        route = found;
        return found.addresses().get(position);
    }

    /** Makes one attempt, which fails with a {@link RaftException}. */
    CompletableFuture<ClientResponse.Success> call(
            String port, ClientRequest request, Duration timeout) {
        boolean writes = request.kind() == ClientRequest.Kind.PROPOSE;
        return cluster.call(port, request, timeout)
                .thenApply(response ->
                        switch (response) {
                            case ClientResponse.Success success -> {
                                if (success.view() != route.view() || isTimeToRetryLeader()) {
                                    refresh();
                                }
                                yield success;
                            }
                            case ClientResponse.Failure(var reason, var message, boolean unknown) ->
                                    throw onFailure(port, reason, message, writes && unknown);
                            case ClientResponse.Elsewhere moved -> {
                                leave(port);
                                throw RaftExceptions.of(
                                        moved.reason() == FailureReason.BUSY
                                                ? FailureReason.BUSY
                                                : FailureReason.NO_LEADER,
                                        moved.message());
                            }
                            case ClientResponse.Route ignored ->
                                    throw onFailure(
                                            port,
                                            FailureReason.INVALID,
                                            port + ": the response has no result",
                                            writes);
                        });
    }

    private RaftException onFailure(
            String port, FailureReason reason, String message, boolean unknown) {
        boolean anotherMayServe =
                switch (reason) {
                    case NO_LEADER, BEHIND, NO_SPACE, TIMED_OUT, STOPPED -> true;
                    case BUSY, TOO_LARGE, SESSION_EXPIRED, UNSUPPORTED, INVALID, EVENTS_LOST ->
                            false;
                };
        if (anotherMayServe) {
            leave(port);
        } else if (reason == FailureReason.BUSY) {
            refresh();
        }
        return RaftExceptions.of(reason, message, unknown);
    }

    private void leave(String port) {
        if (port.equals(current())) {
            position++;
            failedNanos = System.nanoTime();
        }
    }

    /** Completes with the session, after one attempt to open it if there is none. */
    CompletableFuture<RequestTracker> session(Duration timeout) {
        if (session == null || session.isCompletedExceptionally()) {
            session =
                    target().thenCompose(port ->
                                    call(
                                            port,
                                            ClientRequest.of(
                                                    ClientRequest.Kind.OPEN_SESSION,
                                                    cluster.name,
                                                    id),
                                            timeout))
                            .thenApply(opened ->
                                    new RequestTracker(SessionId.parse(opened.payload().text())));
        }
        return session;
    }

    private @Nullable SessionId sessionId() {
        return session != null && session.state() == Future.State.SUCCESS
                ? session.resultNow().session()
                : null;
    }

    void onExpired(SessionId expired) {
        if (expired.equals(sessionId())) {
            session = null;
        }
    }

    /** Makes one attempt to end the session, if there is one. */
    public CompletableFuture<?> closeSession() {
        SessionId open = sessionId();
        String port = current();
        return open == null || port == null
                ? CompletableFuture.completedFuture(false)
                : cluster.call(
                        port,
                        ClientRequest.of(ClientRequest.Kind.CLOSE_SESSION, cluster.name, id)
                                .withId(new RequestId(open, 1, 1)),
                        CLOSE_TIMEOUT);
    }
}
