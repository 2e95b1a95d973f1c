package io.jangada.frontend.gateway;

import io.grpc.Metadata;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.WebSocket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.concurrent.Future;

import java.util.List;
import java.util.Objects;

/**
 * The destination of a call's responses: an HTTP response body, or one WebSocket message each. Used
 * on the call's event loop.
 */
sealed interface JsonResponseSink {
    long UNKNOWN_LENGTH = -1;

    /** Returns the text that follows each response of a stream. Thread-safe. */
    String separator();

    /**
     * Called once, before any text.
     *
     * @param bytes the content length, or {@link #UNKNOWN_LENGTH}
     * @param trailers the text trailers of a call that failed, which become HTTP headers
     */
    void writeStatus(HttpResponseStatus status, long bytes, Metadata trailers);

    /**
     * Writes and releases a piece of a response. The result succeeds when the socket has taken it.
     */
    Future<?> writePiece(ByteBuf piece, boolean first, boolean last);

    /** Writes a whole response, which is not empty. */
    default Future<?> write(JsonText text) {
        List<byte[]> pieces = text.pieces();
        int last = pieces.size() - 1;
        for (int i = 0; i < last; i++) {
            Future<?> _ = writePiece(Unpooled.wrappedBuffer(pieces.get(i)), i == 0, false);
        }
        return writePiece(Unpooled.wrappedBuffer(pieces.getLast()), last == 0, true);
    }

    void close();

    /** The body of the exchange's response. */
    record HttpBody(HttpExchange exchange) implements JsonResponseSink {
        /** A chunk is copied as a whole, so a larger response is split. */
        private static final int CHUNK_BYTES_MAX = 64 << 20;

        @Override
        public String separator() {
            return "\n";
        }

        @Override
        public void writeStatus(HttpResponseStatus status, long bytes, Metadata trailers) {
            Http2Headers headers =
                    new DefaultHttp2Headers()
                            .status(status.codeAsText())
                            .add(HttpHeaderNames.CONTENT_TYPE, HttpExchange.JSON);
            if (bytes != UNKNOWN_LENGTH) {
                headers.addLong(HttpHeaderNames.CONTENT_LENGTH, bytes);
            }
            for (String name : trailers.keys()) {
                Objects.requireNonNull(
                                trailers.getAll(
                                        Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)))
                        .forEach(value -> headers.add(name, value));
            }
            exchange.writeHeaders(headers, false);
        }

        @Override
        public Future<?> writePiece(ByteBuf piece, boolean first, boolean last) {
            return exchange.writeData(piece, false);
        }

        /** Each write becomes one HTTP chunk, and some clients decode every chunk by itself. */
        @Override
        public Future<?> write(JsonText text) {
            return text.bytes() <= CHUNK_BYTES_MAX
                    ? exchange.writeData(
                            Unpooled.wrappedBuffer(text.pieces().toArray(byte[][]::new)), false)
                    : JsonResponseSink.super.write(text);
        }

        @Override
        public void close() {
            Future<?> _ = exchange.writeData(Unpooled.EMPTY_BUFFER, true);
        }
    }

    /** The messages of a WebSocket. It is open before its first request, so it has no status. */
    record Messages(WebSocket socket) implements JsonResponseSink {
        @Override
        public String separator() {
            return "";
        }

        @Override
        public void writeStatus(HttpResponseStatus status, long bytes, Metadata trailers) {}

        @Override
        public Future<?> writePiece(ByteBuf piece, boolean first, boolean last) {
            return socket.writeText(piece, first, last);
        }

        @Override
        public void close() {
            socket.close();
        }
    }
}
