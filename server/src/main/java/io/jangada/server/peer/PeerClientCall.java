package io.jangada.server.peer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An outbound call to a peer. Its methods may be called on any thread; its state belongs to the
 * channel's event loop. The listener is never closed inside a method of the call.
 */
final class PeerClientCall<Q, A> extends ClientCall<Q, A> implements PeerStream.Call {
    private static final Status LATE =
            Status.DEADLINE_EXCEEDED.withDescription("the peer did not respond in time");

    private final PeerChannel channel;
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final Executor callbacks;

    /** What the caller did before the stream was open. The call is not ready meanwhile. */
    private final List<Consumer<PeerStream>> deferred = new ArrayList<>();

    private Listener<A> listener = new Listener<>() {};
    private Metadata headers = new Metadata();
    private @Nullable Future<?> timeout;
    private boolean headersReceived;

    /** The trailers of a success, which follows the delivery of the messages before them. */
    private @Nullable Metadata trailers;

    private boolean ended;
    private volatile @Nullable PeerStream stream;

    PeerClientCall(PeerChannel channel, MethodDescriptor<Q, A> method, CallOptions options) {
        this.channel = channel;
        this.method = method;
        this.options = options;
        this.callbacks = Objects.requireNonNullElse(options.getExecutor(), Runnable::run);
    }

    @Override
    public void start(Listener<A> responses, Metadata metadata) {
        channel.executor.execute(() -> {
            listener = responses;
            headers = metadata;
            if (ended) {
                callbacks.execute(() -> responses.onClose(Status.CANCELLED, new Metadata()));
                return;
            }
            Deadline deadline = options.getDeadline();
            if (deadline != null) {

                timeout =
                        channel.executor.schedule(
                                () -> end(LATE, new Metadata()),
                                deadline.timeRemaining(TimeUnit.NANOSECONDS));
            }
            channel.enqueue(this);
        });
    }

    void open(PeerClientHandler handler, boolean tls, int responseBytesMax) {
        PeerStream opened =
                handler.openStream(
                        this,
                        Objects.requireNonNullElse(
                                options.getMaxInboundMessageSize(), responseBytesMax));
        stream = opened;
        opened.writeHeaders(
                PeerHeaders.request(
                        tls,
                        channel.authority(),
                        method.getFullMethodName(),
                        options.getDeadline(),
                        headers),
                false);
        deferred.forEach(this::runOrDefer);
        deferred.clear();
        if (isStreaming()) {
            opened.flush();
            channel.executor.executeLater(this::onReady);
        }
    }

    /** A unary request leaves in one write, at {@link #halfClose}. */
    private boolean isStreaming() {
        return !method.getType().clientSendsOneMessage();
    }

    private void withStream(Consumer<PeerStream> action) {
        channel.executor.execute(() -> runOrDefer(action));
    }

    private void runOrDefer(Consumer<PeerStream> action) {
        if (ended) {
            return;
        }
        PeerStream open = stream;
        if (open != null) {
            action.accept(open);
        } else {
            deferred.add(action);
        }
    }

    @Override
    public void request(int messages) {
        withStream(open -> open.request(messages));
    }

    @Override
    public void sendMessage(Q message) {
        withStream(open -> open.writeMessage(method.streamRequest(message), isStreaming()));
    }

    @Override
    public void halfClose() {
        withStream(open -> {
            open.writeEnd();
            open.flush();
        });
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        channel.executor.execute(() ->
                end(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata()));
    }

    @Override
    public boolean isReady() {
        PeerStream open = stream;
        return open != null && open.isReady();
    }

    @Override
    public void onHeaders(Http2Headers received, boolean endOfStream) {
        if (ended) {
            return;
        }
        Metadata metadata = PeerHeaders.toMetadata(received);
        if (!headersReceived && !PeerHeaders.isGrpcResponse(received)) {
            onFailure(
                    Status.UNAVAILABLE.withDescription(
                            "the response is not gRPC, and has the HTTP status "
                                    + received.status()));
        } else if (!endOfStream) {
            headersReceived = true;
            callbacks.execute(() -> listener.onHeaders(metadata));
        } else if (PeerHeaders.status(metadata).isOk()) {
            trailers = metadata;
        } else {
            end(PeerHeaders.status(metadata), metadata);
        }
    }

    @Override
    public void onMessage(InputStream message) {
        A response = method.parseResponse(message);
        callbacks.execute(() -> listener.onMessage(response));
    }

    @Override
    public void onEndOfMessages() {
        Metadata received = Objects.requireNonNullElseGet(trailers, Metadata::new);
        end(PeerHeaders.status(received), received);
    }

    @Override
    public void onReady() {
        if (!ended) {
            callbacks.execute(listener::onReady);
        }
    }

    @Override
    public void onFailure(Status status) {
        // A peer on grpc-java resets the stream at the deadline, which may precede the timer here.
        Deadline deadline = options.getDeadline();
        end(deadline != null && deadline.isExpired() ? LATE : status, new Metadata());
    }

    private void end(Status status, Metadata metadata) {
        if (ended) {
            return;
        }
        ended = true;
        if (timeout != null) {
            timeout.cancel(false);
        }
        PeerStream open = stream;
        if (open != null) {
            open.cancel();
        } else {
            channel.dequeue(this);
        }
        Listener<A> current = listener;
        channel.executor.executeLater(
                () -> callbacks.execute(() -> current.onClose(status, metadata)));
    }
}
