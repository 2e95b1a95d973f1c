package io.jangada.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.client.retry.Decision;
import io.jangada.client.retry.Decision.Outcome;
import io.jangada.client.retry.Failure;
import io.jangada.client.retry.Retry;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs one unary call, with retries and failover between endpoints, until it succeeds or the retry
 * policy gives up.
 *
 * <p>Attempts never overlap, so each attempt hands the mutable fields to the next without a lock.
 * Only {@link #currentAttempt} is also read by a thread that cancels the call.
 */
final class RetryingCall<Q, R, T> {
    private static final Status CLOSED = Status.CANCELLED.withDescription("the client is closed");

    private static final ClientInterceptor REQUIRE_LEADER =
            MetadataUtils.newAttachHeadersInterceptor(UnaryRpc.requireLeaderHeaders());

    private final UnaryRpc<Q, R> rpc;
    private final Q request;
    private final Function<R, T> responseMapper;
    private final ClusterConnections connections;
    private final Retry retry;
    private final long deadlineNanos;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private volatile @Nullable ClientCall<Q, R> currentAttempt;
    private int attempts;

    /** The number of attempts that timed out. */
    private int slowAttempts;

    /** The generation of the auth token that the current attempt uses. */
    private long tokenGeneration;

    private int tokenRefreshes;

    /** Why the latest connection failed, which says more than a timeout of the next attempt. */
    private @Nullable Status connectFailure;

    private int connectFailureEndpoint;

    private RetryingCall(
            UnaryRpc<Q, R> rpc,
            Q request,
            Function<R, T> responseMapper,
            ClusterConnections connections,
            Retry retry,
            long timeoutNanos) {
        this.rpc = rpc;
        this.request = request;
        this.responseMapper = responseMapper;
        this.connections = connections;
        this.retry = retry;
        this.deadlineNanos = System.nanoTime() + timeoutNanos;
    }

    /**
     * Starts the call. The future completes with the mapped response or fails with a {@link
     * CallException}. Cancelling it cancels the attempt in flight; cancelling a derived future does
     * not.
     */
    static <Q, R, T> CompletableFuture<T> start(
            UnaryRpc<Q, R> rpc,
            Q request,
            Function<R, T> responseMapper,
            ClusterConnections connections,
            Retry retry,
            long timeoutNanos) {
        RetryingCall<Q, R, T> call =
                new RetryingCall<>(rpc, request, responseMapper, connections, retry, timeoutNanos);
        var unused =
                call.result.whenComplete((value, failure) -> {
                    ClientCall<Q, R> running = call.currentAttempt;
                    if (call.result.isCancelled() && running != null) {
                        running.cancel("cancelled by the caller", null);
                    }
                });
        call.attempt();
        return call.result;
    }

    private void attempt() {
        if (result.isDone()) {
            return;
        }
        attempts++;
        long now = System.nanoTime();
        int endpoint = connections.endpoints().next(now);
        if (connections.isClosed()) {
            giveUp(Outcome.FAILED, endpoint, Failure.NOT_SENT, CLOSED);
            return;
        }
        RequestSentTracer sent = new RequestSentTracer();
        long attemptTimeoutNanos =
                retry.attemptNanos(
                        rpc.idempotent(),
                        connections.endpoints().count(),
                        slowAttempts,
                        now,
                        deadlineNanos);
        TokenCredentials credentials = connections.credentials();
        tokenGeneration = credentials == null ? 0 : credentials.generation();
        CallOptions options =
                connections
                        .callOptions()
                        .withDeadlineAfter(attemptTimeoutNanos, TimeUnit.NANOSECONDS)
                        .withStreamTracerFactory(sent);
        Channel channel = connections.channel(endpoint);
        ClientCall<Q, R> call =
                rpc.requiresLeader()
                        ? REQUIRE_LEADER.interceptCall(rpc.method(), options, channel)
                        : channel.newCall(rpc.method(), options);
        currentAttempt = call;
        ClientCalls.asyncUnaryCall(call, request, new AttemptObserver(endpoint, sent));
    }

    /** Receives the outcome of one attempt. */
    private final class AttemptObserver implements StreamObserver<R> {
        private final int endpoint;
        private final RequestSentTracer sent;
        private @Nullable R response;

        private AttemptObserver(int endpoint, RequestSentTracer sent) {
            this.endpoint = endpoint;
            this.sent = sent;
        }

        @Override
        public void onNext(R message) {
            response = message;
        }

        @Override
        public void onError(Throwable error) {
            onAttemptFailed(endpoint, Status.fromThrowable(error), sent.wasSent());
        }

        /** Completes the call only here, because an error status may still follow a message. */
        @Override
        public void onCompleted() {
            R message = response;
            if (message == null) {
                onError(
                        Status.INTERNAL
                                .withDescription("the server completed the call without a response")
                                .asException());
                return;
            }
            connections.endpoints().answered(endpoint);
            T mapped;
            try {
                mapped = responseMapper.apply(message);
            } catch (CallException refused) {
                result.completeExceptionally(refused);
                return;
            } catch (IllegalArgumentException unreadable) {
                onError(Status.INTERNAL.withDescription(unreadable.getMessage()).asException());
                return;
            }
            result.complete(mapped);
        }
    }

    private void onAttemptFailed(int endpoint, Status status, boolean sent) {
        TokenCredentials credentials = connections.credentials();
        if (credentials != null
                && tokenRefreshes < TokenCredentials.REFRESHES_MAX
                && credentials.invalidateIfStale(status.getDescription(), tokenGeneration)) {
            tokenRefreshes++;
            attempt();
            return;
        }
        long now = System.nanoTime();
        Failure failure = FailureClassifier.classify(status, sent, connections.endpoints().count());
        if (!sent && status.getCode() == Status.Code.UNAVAILABLE) {
            connectFailure = status;
            connectFailureEndpoint = endpoint;
        }
        slowAttempts += failure == Failure.SLOW ? 1 : 0;
        switch (failure) {
            case REFUSED, BROKEN -> connections.endpoints().answered(endpoint);
            case NOT_SENT, UNAVAILABLE, SLOW -> connections.recordFailure(endpoint, now, jitter());
        }
        Decision decision =
                retry.decide(
                        rpc.idempotent(),
                        failure,
                        attempts,
                        connections.endpoints().count(),
                        now,
                        deadlineNanos,
                        jitter());
        switch (decision) {
            case Decision.Again ignored when connections.isClosed() ->
                    giveUp(Outcome.FAILED, endpoint, Failure.NOT_SENT, CLOSED);
            case Decision.Again again ->
                    // Avoid the common pool: the application may fill it with blocking tasks.
                    CompletableFuture.delayedExecutor(
                                    again.delayNanos(),
                                    TimeUnit.NANOSECONDS,
                                    Thread::startVirtualThread)
                            .execute(() -> retryUnlessExpired(endpoint, failure, status));
            case Decision.GiveUp giveUp -> giveUp(giveUp.outcome(), endpoint, failure, status);
        }
    }

    /**
     * Starts the next attempt, or reports the last failure if the deadline passed in the backoff.
     */
    private void retryUnlessExpired(int endpoint, Failure failure, Status status) {
        if (System.nanoTime() - deadlineNanos >= 0) {
            giveUp(Outcome.FAILED, endpoint, failure, status);
        } else {
            attempt();
        }
    }

    private void giveUp(Outcome outcome, int endpoint, Failure failure, Status status) {
        Status earlier = connectFailure;
        Status reported = status;
        int reportedEndpoint = endpoint;
        if (earlier != null
                && failure == Failure.NOT_SENT
                && status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            reported =
                    status.withDescription(earlier.getDescription()).withCause(earlier.getCause());
            reportedEndpoint = connectFailureEndpoint;
        }
        result.completeExceptionally(
                FailureClassifier.toException(
                        outcome, failure, reported, connections.name(reportedEndpoint)));
    }

    private static double jitter() {
        return ThreadLocalRandom.current().nextDouble();
    }
}
