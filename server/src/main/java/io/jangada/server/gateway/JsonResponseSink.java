package io.jangada.server.gateway;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.common.stream.StreamWriter;
import com.linecorp.armeria.common.websocket.WebSocketFrame;
import com.linecorp.armeria.common.websocket.WebSocketWriter;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.server.streaming.PieceWriter;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The destination of a call's responses: an HTTP response body, or one WebSocket message each.
 *
 * @param status receives the HTTP status before any text
 * @param text receives one response
 * @param pieces receives one streamed response
 * @param separator the separator after each response of a stream
 */
record JsonResponseSink(
        StreamWriter<?> stream,
        StatusWriter status,
        Consumer<JsonText> text,
        PieceWriter.Sink pieces,
        String separator) {
    static final long UNKNOWN_LENGTH = -1;

    /** A chunk is copied as a whole, so a larger response is split. */
    private static final int CHUNK_BYTES_MAX = 64 << 20;

    interface StatusWriter {
        /**
         * @param bytes the content length, or {@link #UNKNOWN_LENGTH}
         * @param trailers the text trailers of a call that failed, which become HTTP headers
         */
        void write(HttpStatus status, long bytes, Metadata trailers);
    }

    static JsonResponseSink forHttpBody(HttpResponseWriter response) {
        return new JsonResponseSink(
                response,
                (status, bytes, trailers) -> {
                    ResponseHeadersBuilder headers =
                            ResponseHeaders.builder(status).contentType(MediaType.JSON);
                    if (bytes != UNKNOWN_LENGTH) {
                        headers.contentLength(bytes);
                    }
                    for (String name : trailers.keys()) {
                        headers.add(name, trailers.getAll(JsonGateway.textKey(name)));
                    }
                    boolean _ = response.tryWrite(headers.build());
                },
                text -> write(response, text),
                (piece, _, _) -> writePiece(response, HttpData.wrap(piece)),
                "\n");
    }

    /** Each write becomes one HTTP chunk, and some clients decode every chunk by itself. */
    private static void write(HttpResponseWriter response, JsonText text) {
        List<byte[]> pieces = text.pieces();
        if (pieces.size() > 1 && text.bytes() <= CHUNK_BYTES_MAX) {
            pieces = List.of(text.joined());
        }
        for (byte[] piece : pieces) {
            boolean _ = response.tryWrite(HttpData.wrap(piece));
        }
    }

    /** A WebSocket is open before its first request, so errors appear only in the text. */
    static JsonResponseSink forWebSocket(WebSocketWriter socket) {
        return new JsonResponseSink(
                socket,
                (_, _, _) -> {},
                text -> write(socket, text.pieces()),
                (piece, first, last) -> writePiece(socket, frame(piece, first, last)),
                "");
    }

    private static void write(WebSocketWriter socket, List<byte[]> pieces) {
        for (int i = 0; i < pieces.size(); i++) {
            boolean _ = socket.tryWrite(frame(pieces.get(i), i == 0, i == pieces.size() - 1));
        }
    }

    private static WebSocketFrame frame(byte[] piece, boolean first, boolean last) {
        return first
                ? WebSocketFrame.ofText(piece, last)
                : WebSocketFrame.ofContinuation(piece, last);
    }

    private static <T> CompletableFuture<?> writePiece(StreamWriter<T> stream, T piece) {
        return stream.tryWrite(piece)
                ? stream.whenConsumed()
                : CompletableFuture.failedFuture(Status.CANCELLED.asException());
    }
}
