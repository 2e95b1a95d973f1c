package io.jangada.client;

import com.google.protobuf.MessageLite;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.client.ClientSessions.Preparation;
import io.jangada.client.internal.retry.Decision;
import io.jangada.client.internal.retry.Decision.Outcome;
import io.jangada.client.internal.retry.Failure;
import io.jangada.client.internal.retry.Retry;
import io.jangada.client.internal.retry.SessionWrite;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs one unary call, with retries and failover between endpoints, until it succeeds or the retry
 * policy gives up.
 *
 * <p>Attempts never overlap, so each attempt hands the mutable fields to the next without a lock. A
 * thread that cancels the call touches none of them.
 */
final class RetryingCall<Q, R, T> {
    private static final Status CLOSED = Status.CANCELLED.withDescription("the client is closed");

    private static final Status NO_SESSIONS =
            Status.UNAVAILABLE.withDescription("the server does not support the write's session");

    private static final ClientInterceptor REQUIRE_LEADER =
            MetadataUtils.newAttachHeadersInterceptor(UnaryRpc.requireLeaderHeaders());

    private final UnaryRpc<Q, R> rpc;
    private final Q request;
    private final Function<R, T> responseMapper;
    private final ClusterConnections connections;

    /** Both are null unless the call is a write that may use a session. */
    private final @Nullable ClientSessions sessions;

    private final @Nullable SessionWrite<String> write;
    private final long deadlineNanos;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private int attempts;

    /** The number of attempts that timed out. */
    private int slowAttempts;

    /** The generation of the auth token that the current attempt uses. */
    private long tokenGeneration;

    private int tokenRefreshes;

    /** Why the latest connection failed, which says more than a timeout of the next attempt. */
    private @Nullable Status connectFailure;

    private int connectFailureEndpoint;

    /** The failure of the latest attempt that may have been applied, which a retry may resolve. */
    private @Nullable CallException unresolved;

    RetryingCall(
            UnaryRpc<Q, R> rpc,
            Q request,
            Function<R, T> responseMapper,
            ClusterConnections connections,
            @Nullable ClientSessions sessions,
            Duration timeout) {
        this.rpc = rpc;
        this.request = request;
        this.responseMapper = responseMapper;
        this.connections = connections;
        this.sessions = rpc.retryable() == UnaryRpc.Retryable.IN_SESSION ? sessions : null;
        this.write =
                this.sessions == null
                        ? null
                        : this.sessions.newWrite(Retry.STANDARD, (MessageLite) request);
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Starts the call. The future completes with the mapped response or fails with a {@link
     * CallException}. Cancelling it cancels the attempt in flight; cancelling a derived future does
     * not.
     */
    CompletableFuture<T> start() {
        attempt();
        return result;
    }

    /** Runs the task after the delay. */
    static void runAfter(long delayNanos, Runnable task) {
        // Avoid the common pool: the application may fill it with blocking tasks.
        CompletableFuture.delayedExecutor(
                        delayNanos, TimeUnit.NANOSECONDS, Thread::startVirtualThread)
                .execute(task);
    }

    private void attempt() {
        attempts++;
        long now = System.nanoTime();
        int endpoint = connections.endpoints().next(now);
        attemptAt(write == null ? endpoint : write.route(endpoint, now));
    }

    /** Begins an attempt, or continues it after a check of the endpoint or an opening. */
    private void attemptAt(int endpoint) {
        if (result.isDone()) {
            completeWrite();
            return;
        }
        if (isClosed()) {
            giveUp(Outcome.FAILED, endpoint, Failure.NOT_SENT, CLOSED);
            return;
        }
        TokenCredentials credentials = connections.credentials();
        tokenGeneration = credentials == null ? 0 : credentials.generation();
        Channel channel = connections.channel(endpoint);
        if (sessions == null || write == null) {
            send(endpoint, channel);
            return;
        }
        CompletableFuture<Preparation> prepared = new CompletableFuture<>();
        switch (sessions.next(write, endpoint, attemptTimeoutNanos(), prepared)) {
            case CHECK_ENDPOINT, OPEN_SESSION -> {
                Context context = Context.current();
                var _ = prepared.thenAccept(done -> context.run(() -> onPrepared(endpoint, done)));
            }
            case SEND_IN_SESSION -> {
                Metadata headers =
                        SessionHeaders.of(
                                write.session(), write.sequence(), write.firstIncomplete());
                ClientInterceptor attach = MetadataUtils.newAttachHeadersInterceptor(headers);
                send(endpoint, ClientInterceptors.intercept(channel, attach));
            }
            case SEND_WITHOUT_SESSION -> send(endpoint, channel);
            case SKIP_ENDPOINT ->
                    follow(decide(Failure.NOT_SENT), endpoint, Failure.NOT_SENT, NO_SESSIONS);
        }
    }

    private void onPrepared(int endpoint, Preparation preparation) {
        Status status = preparation.status();
        if (status.isOk()) {
            attemptAt(endpoint);
        } else if (!refreshToken(status)) {
            Failure failure = classify(preparation.endpoint(), status, preparation.sent());
            if (write != null && FailureClassifier.isBusy(status.getDescription())) {
                failure = write.classifyBusy();
            }
            // The write itself was not sent, whatever became of the call that it waited for.
            Decision decision = decide(failure == Failure.REFUSED ? failure : Failure.NOT_SENT);
            follow(decision, preparation.endpoint(), failure, status);
        }
    }

    private long attemptTimeoutNanos() {
        long now = System.nanoTime();
        return write != null
                ? write.attemptNanos(slowAttempts, now, deadlineNanos)
                : Retry.STANDARD.attemptNanos(
                        rpc.mayAbandonSlowAttempt(),
                        connections.endpoints().count(),
                        slowAttempts,
                        now,
                        deadlineNanos);
    }

    private void send(int endpoint, Channel channel) {
        RequestSentTracer sent = new RequestSentTracer();
        CallOptions options =
                connections
                        .callOptions()
                        .withDeadlineAfter(attemptTimeoutNanos(), TimeUnit.NANOSECONDS)
                        .withMaxInboundMessageSize(rpc.responseBytesMax())
                        .withStreamTracerFactory(sent);
        ClientCall<Q, R> call =
                rpc.requiresLeader()
                        ? REQUIRE_LEADER.interceptCall(rpc.method(), options, channel)
                        : channel.newCall(rpc.method(), options);
        boolean streamed = rpc.method().getType() == MethodType.SERVER_STREAMING;
        ClientCalls.asyncUnaryCall(
                streamed ? new MergingCall<>(call) : call,
                request,
                new AttemptObserver(endpoint, sent));
        // Only now, because a call that is cancelled before it starts never reports its end.
        var _ =
                result.whenComplete((value, failure) -> {
                    if (result.isCancelled()) {
                        call.cancel("cancelled by the caller", null);
                    }
                });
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
            Metadata trailers =
                    Objects.requireNonNullElseGet(
                            Status.trailersFromThrowable(error), Metadata::new);
            onAttemptFailed(endpoint, Status.fromThrowable(error), trailers, sent.wasSent());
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
            completeWrite();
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

    private void onAttemptFailed(int endpoint, Status status, Metadata trailers, boolean sent) {
        if (write != null) {
            onWriteFailed(write, endpoint, status, trailers, sent);
        } else if (!refreshToken(status)) {
            Failure failure = classify(endpoint, status, sent);
            follow(decide(failure), endpoint, failure, status);
        }
    }

    private void onWriteFailed(
            SessionWrite<String> policy,
            int endpoint,
            Status status,
            Metadata trailers,
            boolean sent) {
        SessionMetadata.Failure sessionFailure = SessionMetadata.Failure.of(status);
        if (sessionFailure == SessionMetadata.Failure.RESPONSE_UNAVAILABLE) {
            fail(SessionHeaders.responseUnavailable(status, trailers));
            return;
        }
        if (sessionFailure == SessionMetadata.Failure.EXPIRED && policy.onSessionExpired()) {
            attemptAt(endpoint);
            return;
        }
        boolean recorded = SessionHeaders.isRecorded(trailers);
        if (recorded) {
            policy.onRecordedRejection();
            unresolved = null;
        }
        if (refreshToken(status)) {
            return;
        }
        Failure failure = recorded ? Failure.REFUSED : classify(endpoint, status, sent);
        if (failure == Failure.REFUSED && FailureClassifier.isBusy(status.getDescription())) {
            failure = policy.classifyBusy();
        } else if (failure == Failure.BROKEN
                && policy.hasSession()
                && FailureClassifier.isStreamReset(status)) {
            failure = Failure.UNAVAILABLE;
        }
        if (failure != Failure.NOT_SENT && failure != Failure.REFUSED) {
            unresolved =
                    FailureClassifier.toException(
                            Outcome.UNKNOWN, failure, status, connections.name(endpoint));
        }
        follow(decide(failure), endpoint, failure, status);
    }

    /** Starts the next attempt with a new token, if the server rejected the old one. */
    private boolean refreshToken(Status status) {
        TokenCredentials credentials = connections.credentials();
        if (credentials != null
                && tokenRefreshes < TokenCredentials.REFRESHES_MAX
                && credentials.invalidateIfStale(status.getDescription(), tokenGeneration)) {
            tokenRefreshes++;
            attempt();
            return true;
        }
        return false;
    }

    /** Classifies a failure, and records what it says about the endpoint. */
    private Failure classify(int endpoint, Status status, boolean sent) {
        Failure failure = FailureClassifier.classify(status, sent, connections.endpoints().count());
        if (!sent && status.getCode() == Status.Code.UNAVAILABLE) {
            connectFailure = status;
            connectFailureEndpoint = endpoint;
        }
        slowAttempts += failure == Failure.SLOW ? 1 : 0;
        switch (failure) {
            case REFUSED, BROKEN -> connections.endpoints().answered(endpoint);
            case NOT_SENT, UNAVAILABLE, SLOW ->
                    connections.recordFailure(endpoint, System.nanoTime(), jitter());
        }
        return failure;
    }

    private Decision decide(Failure failure) {
        long now = System.nanoTime();
        return write != null
                ? write.decide(failure, attempts, now, deadlineNanos, jitter())
                : Retry.STANDARD.decide(
                        rpc.isIdempotent(),
                        failure,
                        attempts,
                        connections.endpoints().count(),
                        now,
                        deadlineNanos,
                        jitter());
    }

    private void follow(Decision decision, int endpoint, Failure failure, Status status) {
        switch (decision) {
            case Decision.Again ignored when isClosed() ->
                    giveUp(Outcome.FAILED, endpoint, Failure.NOT_SENT, CLOSED);
            case Decision.Again again ->
                    runAfter(
                            again.delayNanos(),
                            () -> retryUnlessExpired(endpoint, failure, status));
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
        if (unresolved != null) {
            // Why a retry failed says nothing about the attempt that may have been applied.
            fail(
                    failure != Failure.REFUSED
                            ? unresolved
                            : new CallException.OutcomeUnknown(
                                    unresolved.code(),
                                    unresolved.getMessage()
                                            + "; the retry was rejected: "
                                            + status.getDescription()));
            return;
        }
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
        fail(
                FailureClassifier.toException(
                        outcome, failure, reported, connections.name(reportedEndpoint)));
    }

    private void fail(CallException failure) {
        completeWrite();
        result.completeExceptionally(failure);
    }

    /** Comes before the result, so that the caller's next write declares this one complete. */
    private void completeWrite() {
        if (write != null) {
            write.complete();
        }
    }

    private boolean isClosed() {
        return connections.isClosed() || (sessions != null && sessions.isClosed());
    }

    private static double jitter() {
        return ThreadLocalRandom.current().nextDouble();
    }
}
