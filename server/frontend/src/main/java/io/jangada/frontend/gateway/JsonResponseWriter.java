package io.jangada.frontend.gateway;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.streaming.PieceWriter;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.Future;

import java.util.concurrent.CompletableFuture;

/**
 * Writes the responses of one JSON call in order, after an HTTP status that the first one decides.
 * It may be called on any thread, one at a time, and writes on the call's event loop.
 */
final class JsonResponseWriter {
    private final HttpExchange exchange;
    private final JsonResponseSink sink;
    private final Runnable onFirstResponse;

    // Owned by the event loop.
    private boolean statusSent;
    private boolean closed;

    /** Completes when all that was sent so far is written. Only a streamed message delays it. */
    private CompletableFuture<?> written = CompletableFuture.completedFuture(Status.OK);

    JsonResponseWriter(HttpExchange exchange, JsonResponseSink sink, Runnable onFirstResponse) {
        this.exchange = exchange;
        this.sink = sink;
        this.onFirstResponse = onFirstResponse;
    }

    String separator() {
        return sink.separator();
    }

    /** Writes one response of a stream, and runs {@code onSent} when the socket has taken it. */
    void writeLine(JsonText text, Runnable onSent) {
        enqueue(() -> {
            writeOk(JsonResponseSink.UNKNOWN_LENGTH);
            HttpExchange.whenSent(sink.write(text), onSent);
        });
    }

    /** Like {@link #writeLine(JsonText, Runnable)}, for a message between two texts. */
    void writeLine(String before, StreamedMessage message, String after, Runnable onSent) {
        enqueueStreamed(before, message, after, onSent, true);
    }

    /** Writes the only response. */
    void closeWithBody(JsonText body) {
        enqueue(() -> {
            writeOk(body.bytes());
            Future<?> _ = sink.write(body);
            sink.close();
        });
    }

    void closeWithBody(StreamedMessage body) {
        enqueueStreamed("", body, "", sink::close, false);
    }

    /** Ends a stream that has not failed. */
    void close() {
        enqueue(() -> {
            writeOk(JsonResponseSink.UNKNOWN_LENGTH);
            sink.close();
        });
    }

    /** Drops the responses that follow: a timer may end a call while its service is responding. */
    void closeWithError(Status status, Metadata trailers, boolean streaming) {
        enqueue(() -> writeError(status, trailers, streaming));
        exchange.runInOrder(() -> closed = true);
    }

    private void enqueue(Runnable step) {
        exchange.runInOrder(() -> {
            if (closed) {
                return;
            }
            if (written.isDone()) {
                step.run();
            } else {
                written = written.thenRun(step);
            }
        });
    }

    private void enqueueStreamed(
            String before,
            StreamedMessage message,
            String after,
            Runnable onSent,
            boolean streaming) {
        PieceWriter.Sink pieces =
                (piece, first, last) -> {
                    writeOk(JsonResponseSink.UNKNOWN_LENGTH);
                    return PieceWriter.toStage(sink.writePiece(piece, first, last));
                };
        exchange.runInOrder(() -> {
            if (closed) {
                message.close();
                return;
            }
            written =
                    written.thenCompose(_ ->
                                    PieceWriter.writeJson(
                                            before,
                                            message,
                                            after,
                                            exchange.allocator(),
                                            exchange.eventLoop(),
                                            pieces))
                            .thenAccept(status -> endStreamed(status, onSent, streaming));
        });
    }

    /** After a part of a message, only a broken response tells the client that it has failed. */
    private void endStreamed(Status status, Runnable onSent, boolean streaming) {
        if (status.isOk()) {
            onSent.run();
        } else if (statusSent || streaming) {
            exchange.reset();
        } else {
            writeError(status, new Metadata(), false);
        }
    }

    private void writeError(Status status, Metadata trailers, boolean streaming) {
        JsonText text =
                new JsonText()
                        .append(
                                streaming
                                        ? JsonErrors.line(status) + sink.separator()
                                        : JsonErrors.body(status));
        long bytes = streaming ? JsonResponseSink.UNKNOWN_LENGTH : text.bytes();
        writeStatus(JsonErrors.httpStatus(status), bytes, trailers);
        Future<?> _ = sink.write(text);
        sink.close();
    }

    private void writeOk(long bytes) {
        if (!statusSent) {
            writeStatus(HttpResponseStatus.OK, bytes, new Metadata());
        }
    }

    private void writeStatus(HttpResponseStatus status, long bytes, Metadata trailers) {
        if (!statusSent) {
            statusSent = true;
            onFirstResponse.run();
            sink.writeStatus(status, bytes, trailers);
        }
    }
}
