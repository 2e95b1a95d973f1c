package io.jangada.server.direct;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.linecorp.armeria.common.grpc.protocol.StatusMessageEscaper;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.server.streaming.PieceWriter;
import io.jangada.server.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import javax.net.ssl.SSLSession;

/**
 * Writes the responses of fast-path calls to one HTTP/2 connection, and holds the state that those
 * calls share. Owned by the connection's event loop.
 */
final class FastPathConnection {
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final Http2Headers HEADERS =
            ReadOnlyHttp2Headers.serverHeaders(
                    false,
                    AsciiString.cached("200"),
                    AsciiString.cached("content-type"),
                    AsciiString.cached("application/grpc"));
    private static final Http2Headers OK =
            ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

    final Http2ConnectionHandler http2;
    final ChannelHandlerContext handlerContext;
    final Executor blockingExecutor;
    final InetAddress address;
    final @Nullable SSLSession sslSession;

    private boolean flushScheduled;

    FastPathConnection(
            Http2ConnectionHandler http2,
            ChannelHandlerContext handlerContext,
            Executor blockingExecutor,
            InetAddress address,
            @Nullable SSLSession sslSession) {
        this.http2 = http2;
        this.handlerContext = handlerContext;
        this.blockingExecutor = blockingExecutor;
        this.address = address;
        this.sslSession = sslSession;
    }

    /**
     * Writes a successful response. Writes nothing if the buffer for {@code response} cannot be
     * allocated.
     */
    void writeResponse(int stream, MessageLite response) {
        ByteBuf data = frame(response);
        write(stream, HEADERS, false);
        ChannelFuture _ =
                http2.encoder()
                        .writeData(
                                handlerContext,
                                stream,
                                data,
                                0,
                                false,
                                handlerContext.newPromise());
        write(stream, OK, true);
    }

    /** Writes a successful response in pieces, as fast as the client reads them. */
    void writeResponse(int stream, StreamedMessage response) {
        write(stream, HEADERS, false);
        CompletableFuture<?> _ =
                PieceWriter.writeGrpc(
                                response,
                                handlerContext.executor(),
                                (piece, _, _) -> writePiece(stream, piece))
                        .thenAccept(status -> {
                            if (isOpen(stream)) {
                                write(stream, addStatus(new DefaultHttp2Headers(), status), true);
                            }
                        });
    }

    private boolean isOpen(int id) {
        Http2Stream stream = http2.connection().stream(id);
        return stream != null && stream.state().localSideOpen() && !stream.isResetSent();
    }

    private CompletableFuture<?> writePiece(int stream, byte[] piece) {
        if (!isOpen(stream)) {
            return CompletableFuture.failedFuture(Status.CANCELLED.asException());
        }
        CompletableFuture<@Nullable Void> written = new CompletableFuture<>();
        ChannelPromise promise = handlerContext.newPromise();
        ChannelFuture _ =
                http2.encoder()
                        .writeData(
                                handlerContext,
                                stream,
                                Unpooled.wrappedBuffer(piece),
                                0,
                                false,
                                promise)
                        .addListener(_ -> {
                            if (promise.isSuccess()) {
                                written.complete(null);
                            } else {
                                written.completeExceptionally(promise.cause());
                            }
                        });
        scheduleFlush();
        return written;
    }

    private ByteBuf frame(MessageLite response) {
        int bytes = response.getSerializedSize();
        ByteBuf data = handlerContext.alloc().directBuffer(UnaryFastPath.PREFIX_BYTES + bytes);
        data.writeByte(0).writeInt(bytes);
        try {
            CodedOutputStream out =
                    CodedOutputStream.newInstance(
                            data.nioBuffer(UnaryFastPath.PREFIX_BYTES, bytes));
            response.writeTo(out);
            out.flush();
        } catch (IOException impossible) {
            data.release();
            throw new UncheckedIOException(
                    "the response is longer than its computed size", impossible);
        }
        return data.writerIndex(UnaryFastPath.PREFIX_BYTES + bytes);
    }

    /** Ends a call with a status, text trailers and no response message. */
    void writeError(int stream, Status status, Metadata trailers) {
        Http2Headers headers = addStatus(new DefaultHttp2Headers().add(HEADERS), status);
        for (String name : trailers.keys()) {
            headers.add(
                    name, trailers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
        }
        write(stream, headers, true);
    }

    /** Resets a stream, which drops its unsent frames. */
    void reset(int stream) {
        ChannelFuture _ =
                http2.resetStream(
                        handlerContext,
                        stream,
                        Http2Error.CANCEL.code(),
                        handlerContext.newPromise());
        scheduleFlush();
    }

    private static Http2Headers addStatus(Http2Headers headers, Status status) {
        headers.addInt(STATUS, status.getCode().value());
        if (status.getDescription() != null) {
            headers.add("grpc-message", StatusMessageEscaper.escape(status.getDescription()));
        }
        return headers;
    }

    private void write(int stream, Http2Headers headers, boolean endOfStream) {
        ChannelFuture _ =
                http2.encoder()
                        .writeHeaders(
                                handlerContext,
                                stream,
                                headers,
                                0,
                                endOfStream,
                                handlerContext.newPromise());
        scheduleFlush();
    }

    /**
     * Defers the flush. Flushing at once would run other calls' callbacks inside this call, and
     * would send each response by itself.
     */
    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            handlerContext.executor().execute(this::flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        http2.flush(handlerContext);
    }
}
