package io.jangada.server.streaming;

import io.grpc.Status;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Writes a {@link StreamedMessage} under backpressure: it encodes a piece on the message's
 * executor, writes it on the event loop, and encodes the next only when the socket has taken it.
 */
public final class PieceWriter {
    /** The transport of the pieces. Called on the event loop. */
    public interface Sink {
        /**
         * Returns a stage that completes when the socket has taken the piece, and fails if the
         * client has gone.
         */
        CompletionStage<?> write(byte[] piece, boolean first, boolean last);
    }

    private final StreamedMessage message;
    private final Function<MessageLayout, PieceEncoder> encoding;
    private final ScheduledExecutorService loop;
    private final Sink sink;
    private final CompletableFuture<Status> result = new CompletableFuture<>();

    // Owned by the event loop.
    private Status whenClosed = Status.CANCELLED;
    private @Nullable Future<?> timer;
    private boolean wroteAny;

    /** Used by one task at a time, on the message's executor. */
    private @Nullable PieceEncoder encoder;

    private PieceWriter(
            StreamedMessage message,
            Function<MessageLayout, PieceEncoder> encoding,
            ScheduledExecutorService loop,
            Sink sink) {
        this.message = message;
        this.encoding = encoding;
        this.loop = loop;
        this.sink = sink;
    }

    /**
     * Writes {@code message} with its gRPC prefix, and closes it. The result completes on {@code
     * loop} when no write is pending. Any status but OK means that the message is incomplete.
     */
    public static CompletableFuture<Status> writeGrpc(
            StreamedMessage message, ScheduledExecutorService loop, Sink sink) {
        return new PieceWriter(message, GrpcEncoding::of, loop, sink).start();
    }

    /** Like {@link #writeGrpc}, but writes JSON between two texts. */
    public static CompletableFuture<Status> writeJson(
            String before,
            StreamedMessage message,
            String after,
            ScheduledExecutorService loop,
            Sink sink) {
        return new PieceWriter(
                        message, layout -> JsonEncoding.of(before, layout, after), loop, sink)
                .start();
    }

    /** Converts the result of a write to what a {@link Sink} returns. */
    public static CompletionStage<?> toStage(io.netty.util.concurrent.Future<?> write) {
        CompletableFuture<Boolean> stage = new CompletableFuture<>();
        Future<?> _ =
                write.addListener(_ -> {
                    if (write.isSuccess()) {
                        stage.complete(true);
                    } else {
                        stage.completeExceptionally(write.cause());
                    }
                });
        return stage;
    }

    private CompletableFuture<Status> start() {
        loop.execute(() -> {
            StreamedMessage.Deadline deadline = message.deadline();
            if (deadline != null) {
                timer =
                        loop.schedule(
                                () -> {
                                    whenClosed = deadline.status();
                                    message.close();
                                },
                                deadline.atNanos() - System.nanoTime(),
                                TimeUnit.NANOSECONDS);
            }
            requestPiece();
        });
        return result;
    }

    private void requestPiece() {
        if (message.tryBeginPiece()) {
            message.executor().execute(this::encodePiece);
        } else {
            finish(whenClosed);
        }
    }

    private void encodePiece() {
        Runnable next;
        try {
            if (encoder == null) {
                encoder = encoding.apply(message.layout());
            }
            byte[] piece = encoder.next(StreamedMessage.PIECE_BYTES);
            boolean last = !encoder.hasNext();
            if (last) {
                message.close();
            }
            next = () -> write(piece, last);
        } catch (RuntimeException | OutOfMemoryError fault) {
            message.close();
            Status status = message.statusOf(fault);
            next = () -> finish(status);
        } finally {
            message.endPiece();
        }
        loop.execute(next);
    }

    private void write(byte[] piece, boolean last) {
        boolean first = !wroteAny;
        wroteAny = true;
        CompletionStage<?> _ =
                sink.write(piece, first, last)
                        .whenCompleteAsync(
                                (_, failure) -> {
                                    if (failure != null) {
                                        finish(Status.CANCELLED);
                                    } else if (last) {
                                        finish(Status.OK);
                                    } else {
                                        requestPiece();
                                    }
                                },
                                loop);
    }

    private void finish(Status status) {
        if (timer != null) {
            timer.cancel(false);
        }
        message.close();
        result.complete(status);
    }
}
