package io.jangada.frontend.call;

import io.grpc.Status;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;

/**
 * Writes a call's responses and its status in order, and counts what the socket has not taken. A
 * response is an encoded {@link ByteBuf} or a {@link StreamedMessage}. The methods may be called on
 * any thread, and write on the call's event loop.
 */
final class ResponseWriter {
    /** A stream is ready while less than this waits for the socket. */
    private static final int READY_BYTES = 512;

    /** The memory that a waiting message takes besides its bytes. */
    private static final long MESSAGE_OVERHEAD_BYTES = 256;

    private final ServiceCall call;

    /** Guarded by this. */
    private long unsentBytes;

    private boolean closed;
    private boolean expired;
    private @Nullable StreamedMessage streaming;

    /** What follows the streamed message that is being written; null if there is none. */
    private @Nullable Queue<Runnable> afterStreamed;

    ResponseWriter(ServiceCall call) {
        this.call = call;
    }

    synchronized boolean isReady() {
        return unsentBytes < READY_BYTES;
    }

    private synchronized long addUnsent(long bytes) {
        unsentBytes += bytes;
        return unsentBytes;
    }

    void add(Object response) {
        long bytes =
                MESSAGE_OVERHEAD_BYTES
                        + (response instanceof ByteBuf data ? data.readableBytes() : READY_BYTES);
        addUnsent(bytes);
        call.exchange.runInOrder(() -> write(response, bytes));
    }

    private void write(Object response, long bytes) {
        if (call.method().hasSingleRequest()) {
            call.release(); // A client that reads slowly must not keep others out.
        }
        if (afterStreamed != null) {
            afterStreamed.add(() -> write(response, bytes));
        } else if (closed || call.hasEnded()) {
            StreamedMessage.drop(response);
            ReferenceCountUtil.release(response);
        } else if (response instanceof StreamedMessage streamed) {
            afterStreamed = new ArrayDeque<>();
            streaming = streamed;
            if (expired) {
                streamed.close();
            }
            var _ = call.writePieces(streamed).thenAccept(status -> endStreamed(status, bytes));
        } else {
            HttpExchange.whenSent(call.write((ByteBuf) response), () -> onSent(bytes));
        }
    }

    /** Breaks off the streamed messages, because the deadline has passed. Event loop only. */
    void expire() {
        expired = true;
        StreamedMessage.drop(streaming);
    }

    private void endStreamed(Status status, long bytes) {
        Queue<Runnable> following = Objects.requireNonNull(afterStreamed);
        afterStreamed = null;
        streaming = null;
        if (!status.isOk()) {
            writeStatus(expired ? GrpcTimeout.EXCEEDED : status);
        }
        following.forEach(Runnable::run);
        if (status.isOk()) {
            onSent(bytes);
        }
    }

    private void onSent(long bytes) {
        long unsent = addUnsent(-bytes);
        if (unsent == 0 || (unsent < READY_BYTES && unsent + bytes >= READY_BYTES)) {
            call.onReady();
        }
    }

    /** Ends the response after the messages so far, and drops all later ones. */
    void close(Status status) {
        call.exchange.runInOrder(() -> writeStatus(status));
    }

    private void writeStatus(Status status) {
        call.release();
        if (afterStreamed != null) {
            afterStreamed.add(() -> writeStatus(status));
        } else if (!closed) {
            closed = true;
            call.writeStatus(status);
        }
    }
}
