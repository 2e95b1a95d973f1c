package io.jangada.client;

import com.google.protobuf.MessageLite;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.jangadapb.SessionCheckRequest;
import io.jangada.api.jangadapb.SessionCloseRequest;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.jangadapb.SessionOpenRequest;
import io.jangada.api.jangadapb.SessionOpenResponse;
import io.jangada.client.internal.retry.Failure;
import io.jangada.client.internal.retry.Retry;
import io.jangada.client.internal.retry.SessionPool;
import io.jangada.client.internal.retry.SessionWrite;
import io.jangada.client.internal.retry.SessionWrite.Step;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Calls Jangada's Session service for a {@link SessionPool}: checks endpoints, and opens and closes
 * sessions. Each call is one attempt, which the writes that wait for it retry.
 *
 * <p>Thread-safe. The monitor guards the waiting writes. It is also held while the pool chooses a
 * step or learns a result, so that no write starts a call whose result has just arrived.
 */
final class ClientSessions {

    /** The most sessions of one client. Further concurrent writes are sent without a session. */
    static final int SESSIONS_MAX = 16;

    /** How long {@link #close} waits for the servers. A session that stays open expires. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** Well-formed headers, which a check needs. The server does not look the session up. */
    private static final Metadata CHECK_HEADERS =
            SessionHeaders.of("0000000000000001".repeat(2), 1, 1);

    private static final Pattern SESSION_ID = Pattern.compile("[0-9a-fA-F]{32}");

    /** How gRPC describes an HTTP error, with which a proxy may answer an unknown method. */
    private static final String HTTP_ERROR_PREFIX = "HTTP status code ";

    private static final Status WAIT_TIMED_OUT =
            Status.DEADLINE_EXCEEDED.withDescription("timed out while waiting for a session");

    /**
     * How a check or an opening ended.
     *
     * @param status OK if the pool has the result, which may be that there are no sessions
     */
    record Preparation(int endpoint, Status status, boolean sent) {}

    /** The writes that wait for one call, in the order of their arrival. */
    private static final class Waiters {
        final List<CompletableFuture<Preparation>> futures = new ArrayList<>();
        int endpoint;
    }

    /** The end of one call; {@code response} is null unless it succeeded. */
    private record Reply<R>(@Nullable R response, Status status, boolean sent) {}

    private final ClusterConnections connections;
    private final SessionPool<String> pool;
    private final List<Waiters> checks = new ArrayList<>();
    private final Waiters opening = new Waiters();

    /** The endpoints that were checked on their current connection. */
    private final Set<Integer> checked = ConcurrentHashMap.newKeySet();

    private final Map<Integer, ClientSessions> pinned = new ConcurrentHashMap<>();
    private volatile boolean closed;

    ClientSessions(ClusterConnections connections) {
        this.connections = connections;
        int endpoints = connections.endpoints().count();
        pool = new SessionPool<>(endpoints, SESSIONS_MAX);
        for (int i = 0; i < endpoints; i++) {
            checks.add(new Waiters());
        }
    }

    /**
     * Returns the sessions of the views that are pinned to the endpoint. They have their own, so
     * that no write waits for an opening at an endpoint that it would not use.
     */
    ClientSessions pinnedTo(int endpoint) {
        return checks.size() == 1
                ? this
                : pinned.computeIfAbsent(
                        endpoint, key -> new ClientSessions(connections.pinnedTo(key)));
    }

    SessionWrite<String> newWrite(Retry retry, MessageLite request) {
        return pool.newWrite(retry, request.getSerializedSize());
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Returns the write's next step. If that is a check or an opening, starts it unless it is in
     * flight, and completes {@code prepared} within the timeout.
     */
    Step next(
            SessionWrite<String> write,
            int endpoint,
            long timeoutNanos,
            CompletableFuture<Preparation> prepared) {
        Step step;
        synchronized (this) {
            step = write.next(endpoint, System.nanoTime());
            if (step != Step.CHECK_ENDPOINT && step != Step.OPEN_SESSION) {
                return step;
            }
            Waiters waiters = step == Step.OPEN_SESSION ? opening : checks.get(endpoint);
            waiters.futures.add(prepared);
            if (waiters.futures.size() > 1) {
                Preparation timedOut =
                        new Preparation(
                                waiters.endpoint, WAIT_TIMED_OUT, step == Step.OPEN_SESSION);
                RetryingCall.runAfter(timeoutNanos, () -> prepared.complete(timedOut));
                return step;
            }
            waiters.endpoint = endpoint;
        }
        if (step == Step.OPEN_SESSION) {
            open(endpoint, timeoutNanos);
        } else {
            check(endpoint, timeoutNanos);
        }
        return step;
    }

    private void check(int endpoint, long timeoutNanos) {
        Channel channel =
                ClientInterceptors.intercept(
                        connections.channel(endpoint),
                        MetadataUtils.newAttachHeadersInterceptor(CHECK_HEADERS));
        SessionCheckRequest request = SessionCheckRequest.getDefaultInstance();
        var _ =
                call(channel, SessionGrpc.getCheckMethod(), request, timeoutNanos)
                        .thenAccept(reply ->
                                finish(
                                        checks.get(endpoint),
                                        reply,
                                        () -> onChecked(endpoint, reply.response() != null)));
    }

    private void onChecked(int endpoint, boolean supportsSessions) {
        pool.endpointChecked(endpoint, supportsSessions, System.nanoTime());
        if (checked.add(endpoint)) {
            connections
                    .channel(endpoint)
                    .notifyWhenStateChanged(
                            ConnectivityState.READY, () -> onDisconnected(endpoint));
        }
    }

    private synchronized void onDisconnected(int endpoint) {
        checked.remove(endpoint);
        pool.endpointDisconnected(endpoint);
    }

    private void open(int endpoint, long timeoutNanos) {
        SessionOpenRequest request = SessionOpenRequest.getDefaultInstance();
        var _ =
                call(
                                connections.channel(endpoint),
                                SessionGrpc.getOpenMethod(),
                                request,
                                timeoutNanos)
                        .thenAccept(
                                reply -> finish(opening, reply, () -> onOpened(reply.response())));
    }

    private void onOpened(@Nullable SessionOpenResponse response) {
        if (response == null
                || !SESSION_ID.matcher(response.getID()).matches()
                || response.getWindow() < 1
                || response.getTTL() < 1) {
            pool.openRefused(System.nanoTime());
            return;
        }
        pool.opened(
                response.getID(),
                (int) Math.min(response.getWindow(), Integer.MAX_VALUE),
                TimeUnit.SECONDS.toNanos(response.getTTL()),
                System.nanoTime());
    }

    /** Gives the result to the pool if the call has one, and wakes the waiting writes. */
    private void finish(Waiters waiters, Reply<?> reply, Runnable updatePool) {
        boolean conclusive = isConclusive(reply);
        List<CompletableFuture<Preparation>> futures;
        Preparation preparation;
        synchronized (this) {
            if (conclusive) {
                updatePool.run();
            }
            preparation =
                    new Preparation(
                            waiters.endpoint,
                            conclusive ? Status.OK : reply.status(),
                            reply.sent());
            futures = List.copyOf(waiters.futures);
            waiters.futures.clear();
        }
        futures.forEach(future -> future.complete(preparation));
    }

    /**
     * Returns whether the reply says if there are sessions. Any rejection but overload means that
     * there are none: the write then goes without one, and gets its own response or error. A status
     * with a cause comes from the connection and not from the server.
     */
    private boolean isConclusive(Reply<?> reply) {
        if (reply.response() != null) {
            return true;
        }
        String text = reply.status().getDescription();
        if (text != null && text.startsWith(HTTP_ERROR_PREFIX)) {
            return true;
        }
        if (!reply.sent()
                || FailureClassifier.isBusy(text)
                || (connections.credentials() != null && TokenCredentials.isStale(text))) {
            return false;
        }
        Failure failure = FailureClassifier.classify(reply.status(), true, checks.size());
        return failure == Failure.REFUSED
                || (failure == Failure.BROKEN && reply.status().getCause() == null);
    }

    /** Closes the sessions, and waits at most {@link #CLOSE_TIMEOUT} for the servers. */
    void close() {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        startClosing(calls);
        pinned.values().forEach(sessions -> sessions.startClosing(calls));
        try {
            CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                    .get(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException unanswered) {
            // The sessions expire.
        }
    }

    /** Uses only an existing connection, so that a cluster that is down delays nothing. */
    private void startClosing(List<CompletableFuture<?>> calls) {
        closed = true;
        List<String> ids = pool.close();
        int preferred = connections.endpoints().next(System.nanoTime());
        for (int i = 0; i < checks.size(); i++) {
            int endpoint = (preferred + i) % checks.size();
            if (pool.isSupported(endpoint)) {
                for (String id : ids) {
                    calls.add(
                            call(
                                    connections.channel(endpoint),
                                    SessionGrpc.getCloseMethod(),
                                    SessionCloseRequest.newBuilder().setID(id).build(),
                                    CLOSE_TIMEOUT.toNanos()));
                }
                return;
            }
        }
    }

    private <Q, R> CompletableFuture<Reply<R>> call(
            Channel channel, MethodDescriptor<Q, R> method, Q request, long timeoutNanos) {
        RequestSentTracer sent = new RequestSentTracer();
        CallOptions options =
                connections
                        .callOptions()
                        .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                        .withStreamTracerFactory(sent);
        CompletableFuture<Reply<R>> reply = new CompletableFuture<>();
        StreamObserver<R> observer =
                new StreamObserver<>() {
                    private @Nullable R response;

                    @Override
                    public void onNext(R message) {
                        response = message;
                    }

                    @Override
                    public void onError(Throwable error) {
                        reply.complete(
                                new Reply<>(
                                        null,
                                        Status.fromThrowable(error),
                                        sent.wasSent() || sent.wasAnswered()));
                    }

                    @Override
                    public void onCompleted() {
                        reply.complete(new Reply<>(response, Status.OK, true));
                    }
                };
        // Other writes wait for this call, so one caller's cancelled context must not end it.
        Context.ROOT.run(() ->
                ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, observer));
        return reply;
    }
}
