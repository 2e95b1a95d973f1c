package io.jangada.frontend.grpc;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.PieceWriter;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Writes a long response, a stream or an error: headers, messages and trailers. A message is a
 * protobuf object, a {@link MessagePart}, a {@link MessageBatch} or a {@link StreamedMessage}, and
 * is never compressed. Owned by the call's event loop.
 */
final class GrpcResponseWriter {
    private final HttpExchange exchange;
    private boolean headersSent;
    private boolean finished;

    /** What follows the streamed message that is being written; null if there is none. */
    private @Nullable Queue<Runnable> afterStreamed;

    GrpcResponseWriter(HttpExchange exchange) {
        this.exchange = exchange;
    }

    boolean hasStarted() {
        return headersSent || finished;
    }

    /**
     * @param onSent runs when the socket has taken the whole message
     */
    void writeMessage(Object message, @Nullable Runnable onSent) {
        if (afterStreamed != null) {
            afterStreamed.add(() -> writeMessage(message, onSent));
        } else if (finished || exchange.hasEnded()) {
            StreamedMessage.drop(message);
        } else if (message instanceof StreamedMessage streamed) {
            writeStreamed(streamed, onSent);
        } else {
            writeWhole(message, onSent);
        }
    }

    private void writeWhole(Object message, @Nullable Runnable onSent) {
        ByteBuf data;
        try {
            data = encode(message);
        } catch (RuntimeException | OutOfMemoryError fault) {
            close(CallContext.logFailure(fault), new Metadata());
            return;
        }
        ensureHeaders();
        Future<?> written = exchange.writeData(data, false);
        if (onSent != null) {
            HttpExchange.whenSent(written, onSent);
        }
    }

    private void ensureHeaders() {
        if (!headersSent) {
            headersSent = true;
            exchange.writeHeaders(GrpcHeaders.RESPONSE, false);
        }
    }

    /**
     * A long part is sent from its own buffer. A protobuf object waits on the heap, and takes
     * direct memory only as the socket takes it.
     */
    private ByteBuf encode(Object message) {
        if (message instanceof MessageBatch batch) {
            return batch.encode(exchange.allocator());
        }
        int bytes = MessageDeframer.PREFIX_BYTES + CallObserver.bytesOf(message);
        ByteBuf framed =
                message instanceof MessagePart && bytes > CallMemory.INCLUDED_BYTES
                        ? exchange.allocator().directBuffer(bytes)
                        : Unpooled.wrappedBuffer(new byte[bytes]);
        try {
            GrpcFormat.INSTANCE.encode(message, framed.nioBuffer(0, bytes));
        } catch (RuntimeException | OutOfMemoryError fault) {
            framed.release();
            throw fault;
        }
        return framed.writerIndex(bytes);
    }

    /** A message that fails half-way ends the call with trailers in its middle. */
    private void writeStreamed(StreamedMessage message, @Nullable Runnable onSent) {
        ensureHeaders();
        Queue<Runnable> following = new ArrayDeque<>();
        afterStreamed = following;
        PieceWriter.Sink sink =
                (piece, _, _) -> PieceWriter.toStage(exchange.writeData(piece, false));
        CompletableFuture<?> _ =
                PieceWriter.writeGrpc(message, exchange.allocator(), exchange.eventLoop(), sink)
                        .thenAccept(status -> {
                            afterStreamed = null;
                            if (!status.isOk()) {
                                close(status, new Metadata());
                            }
                            following.forEach(Runnable::run);
                            if (status.isOk() && onSent != null) {
                                onSent.run();
                            }
                        });
    }

    /** Ends the response after the messages so far. Later calls have no effect. */
    void close(Status status, Metadata trailers) {
        if (afterStreamed != null) {
            afterStreamed.add(() -> close(status, trailers));
        } else if (!finished) {
            finished = true;
            exchange.writeHeaders(
                    headersSent
                            ? GrpcHeaders.trailers(status, trailers)
                            : GrpcHeaders.trailersOnly(status, trailers),
                    true);
        }
    }
}
