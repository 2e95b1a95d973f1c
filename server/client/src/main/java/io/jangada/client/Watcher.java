package io.jangada.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.client.internal.retry.Decision;
import io.jangada.client.internal.retry.Decision.Outcome;
import io.jangada.client.internal.retry.Failure;
import io.jangada.client.internal.retry.Retry;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Delivers the events of one watch, exactly once and in revision order. If the server fails, the
 * watch resumes on another endpoint from the next undelivered revision.
 *
 * <p>One thread at a time may call {@link #next()}; any thread may call {@link #close}.
 */
public final class Watcher implements AutoCloseable {

    private static final Duration FOREVER = Duration.ofDays(365);

    /** The most responses buffered here. Flow control holds back the rest at the server. */
    private static final int PREFETCH_RESPONSES = 4;

    /** A response or, if that is null, the status with which the stream closed. */
    private record Message(@Nullable WatchResponse response, Status status) {}

    private static final Message CONFIRMATION_TIMEOUT =
            new Message(
                    null,
                    Status.DEADLINE_EXCEEDED.withDescription(
                            "the server did not confirm the watch in time"));

    private final ClusterConnections connections;
    private final Watch watch;
    private final KvProtoMapper kvMapper;

    /**
     * The first revision not yet delivered; 0 until a server has reported the starting revision.
     */
    private long nextRevision;

    private int attempts;
    private int endpoint;

    /** The generation of the auth token that the current stream uses. */
    private long tokenGeneration;

    private int tokenRefreshes;

    /** Whether the server has confirmed the watch on the current stream. */
    private boolean confirmed;

    private long confirmDeadlineNanos;

    private BlockingQueue<Message> messages = new LinkedBlockingQueue<>();

    /**
     * The current stream. Only the consuming thread replaces it, under the monitor, so that other
     * threads neither miss the new stream when they close it nor write to a cancelled one.
     */
    private ClientCall<WatchRequest, WatchResponse> call;

    private volatile boolean closed;

    /** Whether progress notifications are delivered to the caller. */
    private volatile boolean progress;

    private Watcher(ClusterConnections connections, Watch watch, KvProtoMapper kvMapper) {
        this.connections = connections;
        this.watch = watch;
        this.kvMapper = kvMapper;
        this.nextRevision = watch.revision();
        this.progress = watch.progress();
        this.call = openStream();
    }

    /** Returns once a server has confirmed the watch, so that no later change is missed. */
    static Watcher start(
            ClusterConnections connections, Watch watch, Duration timeout, KvProtoMapper kvMapper)
            throws InterruptedException {
        Watcher watcher = new Watcher(connections, watch, kvMapper);
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try {
            while (!watcher.confirmed) {
                Message message = watcher.poll(deadlineNanos);
                var _ =
                        watcher.handle(
                                message == null ? CONFIRMATION_TIMEOUT : message, deadlineNanos);
            }
            return watcher;
        } finally {
            if (!watcher.confirmed) {
                watcher.close();
            }
        }
    }

    private ClientCall<WatchRequest, WatchResponse> openStream() {
        long now = System.nanoTime();
        int endpoints = connections.endpoints().count();
        endpoint = connections.endpoints().next(now);
        confirmed = false;
        confirmDeadlineNanos =
                now + Retry.ENDLESS.attemptNanos(true, endpoints, 0, now, now + FOREVER.toNanos());
        TokenCredentials credentials = connections.credentials();
        tokenGeneration = credentials == null ? 0 : credentials.generation();
        BlockingQueue<Message> inbox = new LinkedBlockingQueue<>();
        messages = inbox;
        ClientCall<WatchRequest, WatchResponse> stream =
                connections
                        .channel(endpoint)
                        .newCall(WatchGrpc.getWatchMethod(), connections.callOptions());
        Metadata headers = UnaryRpc.requireLeaderHeaders();
        stream.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WatchResponse response) {
                        inbox.add(new Message(response, Status.OK));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        inbox.add(new Message(null, status));
                    }
                },
                headers);
        stream.sendMessage(kvMapper.toProto(watch.from(nextRevision)));
        stream.request(PREFETCH_RESPONSES);
        return stream;
    }

    /** Replaces the stream with one that starts at the next undelivered revision. */
    private synchronized void resume() {
        if (!closed) {
            call.cancel("the watch is resuming on a new stream", null);
            call = openStream();
        }
    }

    /**
     * Waits for the next batch of events.
     *
     * @throws CallException.Compacted if undelivered events have been compacted
     * @throws CallException if the server cancels the watch, or this watcher or its client is
     *     closed
     */
    public Watch.Events next() throws InterruptedException {
        while (true) {
            Watch.Events events = next(FOREVER);
            if (events != null) {
                return events;
            }
        }
    }

    /** Like {@link #next()}, but returns null if no event arrives within the timeout. */
    public Watch.@Nullable Events next(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            Message message = poll(deadlineNanos);
            if (message == null) {
                return null;
            }
            Watch.Events events = handle(message, System.nanoTime() + FOREVER.toNanos());
            if (events != null) {
                return events;
            }
        }
    }

    /**
     * Returns the next message, or null at the deadline. Only a stream that is not yet confirmed
     * can time out earlier.
     */
    private @Nullable Message poll(long deadlineNanos) throws InterruptedException {
        long now = System.nanoTime();
        long remainingNanos = deadlineNanos - now;
        long waitNanos =
                confirmed ? remainingNanos : Math.min(remainingNanos, confirmDeadlineNanos - now);
        Message message = messages.poll(waitNanos, TimeUnit.NANOSECONDS);
        return message == null && waitNanos < remainingNanos ? CONFIRMATION_TIMEOUT : message;
    }

    /**
     * Requests a progress notification, and delivers such notifications from now on, as {@link
     * Watch#withProgress} does. A server that is still sending past events may ignore the request.
     */
    public synchronized void requestProgress() {
        progress = true;
        if (!closed) {
            call.sendMessage(ProtoMapper.PROGRESS_REQUEST);
        }
    }

    private Watch.@Nullable Events handle(Message message, long deadlineNanos)
            throws InterruptedException {
        WatchResponse response = message.response();
        if (response == null || response.getCanceled()) {
            // Keep the terminal message, so that later calls see it too until a new stream opens.
            messages = new LinkedBlockingQueue<>(List.of(message));
        }
        if (response == null) {
            reconnect(message.status(), deadlineNanos);
            return null;
        }
        call.request(1);
        attempts = 0;
        connections.endpoints().answered(endpoint);
        if (response.getCanceled()) {
            if (shouldRetryWithNewToken(response.getCancelReason())) {
                resume();
                return null;
            }
            close();
            throw ProtoMapper.toCancellationException(response);
        }
        confirmed = true;
        tokenRefreshes = 0;
        if (response.getEventsCount() == 0) {
            // Confirming a watch from a past revision reports the store's revision, not the watch's
            // progress.
            if (!response.getCreated() || nextRevision == 0) {
                // A server that lags behind the previous one may report an older revision.
                nextRevision = Math.max(nextRevision, response.getHeader().getRevision() + 1);
            }
            return progress && !response.getCreated() ? kvMapper.fromProto(response) : null;
        }
        Watch.Events events = kvMapper.fromProto(response);
        nextRevision = events.events().getLast().kv().modRevision() + 1;
        return events;
    }

    /** Returns whether the error means a stale token and the watch may retry with a new one. */
    private boolean shouldRetryWithNewToken(@Nullable String errorText) {
        TokenCredentials credentials = connections.credentials();
        return credentials != null
                && credentials.invalidateIfStale(errorText, tokenGeneration)
                && tokenRefreshes++ < TokenCredentials.REFRESHES_MAX;
    }

    /**
     * Backs off and resumes after the stream closed, or throws if the failure is final. No event is
     * lost, because the new stream starts at the next undelivered revision.
     */
    private void reconnect(Status status, long deadlineNanos) throws InterruptedException {
        if (closed) {
            throw new CallException.Failed("CANCELLED", "the watcher is closed");
        }
        if (connections.isClosed()) {
            throw new CallException.Failed("CANCELLED", "the client is closed");
        }
        if (shouldRetryWithNewToken(status.getDescription())) {
            resume();
            return;
        }
        long now = System.nanoTime();
        Failure failure =
                FailureClassifier.classify(status, false, connections.endpoints().count());
        if (failure == Failure.BROKEN || FailureClassifier.isBusy(status.getDescription())) {
            failure = Failure.UNAVAILABLE;
        }
        double jitter = ThreadLocalRandom.current().nextDouble();
        if (failure != Failure.REFUSED) {
            connections.recordFailure(endpoint, now, jitter);
        }
        attempts++;
        switch (Retry.ENDLESS.decide(
                true,
                failure,
                attempts,
                connections.endpoints().count(),
                now,
                deadlineNanos,
                jitter)) {
            case Decision.Again backoff -> {
                TimeUnit.NANOSECONDS.sleep(backoff.delayNanos());
                resume();
            }
            case Decision.GiveUp ignored ->
                    throw FailureClassifier.toException(
                            Outcome.FAILED, failure, status, connections.name(endpoint));
        }
    }

    /** Cancels the watch. A thread blocked in {@link #next()} gets a {@link CallException}. */
    @Override
    public synchronized void close() {
        closed = true;
        call.cancel("the watcher is closed", null);
    }
}
