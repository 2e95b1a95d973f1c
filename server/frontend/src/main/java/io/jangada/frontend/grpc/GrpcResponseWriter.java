package io.jangada.frontend.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.http.Http2Exchange;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.PieceWriter;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the response of one call: headers, messages and trailers. A message is a protobuf object,
 * a {@link MessageLayout}, a {@link MessageBatch} or a {@link StreamedMessage}, and is never
 * compressed. Owned by the call's event loop.
 */
final class GrpcResponseWriter {
    private final Http2Exchange exchange;
    private boolean headersSent;
    private boolean finished;

    /** What follows the streamed message that is being written; null if there is none. */
    private @Nullable Queue<Runnable> afterStreamed;

    GrpcResponseWriter(Http2Exchange exchange) {
        this.exchange = exchange;
    }

    boolean hasStarted() {
        return headersSent || finished;
    }

    /** Writes the only message of a response, and its status. */
    void writeLastMessage(Object message) {
        if (message instanceof StreamedMessage streamed) {
            writeMessage(streamed, null);
            close(Status.OK, new Metadata());
            return;
        }
        try {
            exchange.writeWhole(GrpcHeaders.RESPONSE, encode(message), GrpcHeaders.OK);
            finished = true;
        } catch (RuntimeException | OutOfMemoryError fault) {
            close(CallContext.logFailure(fault), new Metadata());
        }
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

    private ByteBuf encode(Object message) {
        if (message instanceof MessageLayout layout) {
            return frame(layout);
        }
        return message instanceof MessageBatch batch
                ? batch.encode(exchange.allocator())
                : Unpooled.wrappedBuffer(frame((MessageLite) message));
    }

    /** A short message is copied into a batch of frames, and a long one is sent from its buffer. */
    private ByteBuf frame(MessageLayout layout) {
        int bytes = MessageEncoder.GRPC_PREFIX_BYTES + (int) layout.bytes();
        ByteBuf framed =
                bytes <= CallMemory.INCLUDED_BYTES
                        ? Unpooled.wrappedBuffer(new byte[bytes])
                        : exchange.allocator().directBuffer(bytes);
        try {
            boolean _ = MessageEncoder.grpc(layout).fill(framed.nioBuffer(0, bytes));
        } catch (RuntimeException | OutOfMemoryError fault) {
            framed.release();
            throw fault;
        }
        return framed.writerIndex(bytes);
    }

    /** A protobuf object waits on the heap, and takes direct memory only as the socket takes it. */
    private static byte[] frame(MessageLite message) {
        int bytes = message.getSerializedSize();
        byte[] framed = new byte[MessageDeframer.PREFIX_BYTES + bytes];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(framed);
            out.writeRawByte((byte) 0);
            out.writeFixed32NoTag(Integer.reverseBytes(bytes)); // big-endian
            message.writeTo(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(
                    "the response is longer than its computed size", impossible);
        }
        return framed;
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
