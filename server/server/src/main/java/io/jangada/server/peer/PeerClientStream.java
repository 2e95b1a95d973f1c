package io.jangada.server.peer;

import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.codec.StreamMessage;
import io.jangada.transport.internal.socket.OutboundStream;
import io.jangada.transport.internal.socket.StreamListener;
import io.jangada.transport.internal.socket.StreamOpener;
import io.netty.handler.codec.http2.EmptyHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** The calling end of a stream. Its listener is never closed inside one of its methods. */
final class PeerClientStream extends PeerStream implements OutboundStream {
    private static final Status LATE =
            Status.DEADLINE_EXCEEDED.withDescription("the peer did not respond in time");

    /** The header allows eight digits. */
    private static final long TIMEOUT_MILLIS_MAX = 99_999_999;

    private final PeerChannel channel;
    private final Http2Headers headers;

    /** The only message of a call; null for a stream of frames. */
    private final @Nullable Bytes request;

    private @Nullable ScheduledFuture<?> timeout;
    private boolean accepted;
    private Http2Headers trailers = EmptyHttp2Headers.INSTANCE;

    PeerClientStream(
            PeerChannel channel,
            Http2Headers headers,
            @Nullable Bytes request,
            int responseBytesMax,
            StreamListener listener) {
        super(channel.executor, responseBytesMax);
        this.channel = channel;
        this.headers = headers;
        this.request = request;
        this.listener = listener;
    }

    void setTimeout(long timeoutNanos) {
        timeout = executor.schedule(() -> end(LATE, new Headers()), timeoutNanos);
    }

    void open(PeerClientHandler connection) {
        if (timeout != null) {
            long millis = timeout.getDelay(TimeUnit.MILLISECONDS) + 1;
            headers.add("grpc-timeout", Math.clamp(millis, 1, TIMEOUT_MILLIS_MAX) + "m");
        }
        connection.openStream(this);
        startReading();
        writeHeaders(headers, false);
        if (request != null) {
            writeMessage(new StreamMessage.Encoded(request), /* flush= */ false);
            if (!ended) {
                connection.halfClose(id);
            }
        }
        flush();
    }

    @Override
    public void send(StreamMessage message) {
        writeMessage(message, /* flush= */ true);
    }

    @Override
    public void cancel(String reason) {
        executor.execute(() -> end(Status.CANCELLED.withDescription(reason), new Headers()));
    }

    @Override
    void onHeaders(Http2Headers received, boolean endOfStream) {
        if (!accepted && !PeerHeaders.isGrpcResponse(received)) {
            onFailure(
                    Status.UNAVAILABLE.withDescription(
                            "the response is not gRPC, and has the HTTP status "
                                    + received.status()));
        } else if (!endOfStream) {
            accepted = true;
            if (listener instanceof StreamOpener opener) {
                opener.onAccepted();
            }
        } else {
            trailers = received;
            if (!PeerHeaders.status(trailers).isOk()) {
                onEndOfMessages(); // The status explains a truncated message.
            }
        }
    }

    @Override
    void onEndOfMessages() {
        end(PeerHeaders.status(trailers), PeerHeaders.parse(trailers));
    }

    @Override
    void onReady() {
        if (!ended && listener instanceof StreamOpener opener) {
            opener.onReady();
        }
    }

    @Override
    void onFailure(Status status) {
        // A peer on grpc-java resets the stream at the deadline, which may precede the timer here.
        boolean late = timeout != null && timeout.getDelay(TimeUnit.NANOSECONDS) <= 0;
        super.onFailure(late ? LATE : status);
    }

    @Override
    void onEnded() {
        if (timeout != null) {
            timeout.cancel(false);
        }
        channel.dequeue(this);
    }

    /** The read or write that ended the stream may have closed it, which then needs no reset. */
    @Override
    void finish(Status status, Headers received) {
        if (handler != null) {
            handler.cancel(id);
        }
    }
}
