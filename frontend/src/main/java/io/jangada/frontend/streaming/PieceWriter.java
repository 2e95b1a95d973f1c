package io.jangada.frontend.streaming;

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

    /** How often a message that can reload its element checks whether others need the memory. */
    private static final long CHECK_INTERVAL_MILLIS = 50;

    private enum State {
        ENCODING,
        WRITING,
        RESERVING,
        FINISHED
    }

    private final StreamedMessage message;
    private final @Nullable ElementMemory elementMemory;
    private final Function<MessageLayout, PieceEncoder> encoding;
    private final ScheduledExecutorService loop;
    private final Sink sink;
    private final CompletableFuture<Status> result = new CompletableFuture<>();

    // Owned by the event loop.
    private Status whenClosed = Status.CANCELLED;
    private @Nullable Future<?> timer;
    private @Nullable Future<?> checks;
    private State state = State.ENCODING;
    private boolean wroteAny;

    /** Whether a check has found the latest write pending. */
    private boolean clientLags;

    /** Used by the message's executor while it encodes, and otherwise by the event loop. */
    private @Nullable PieceEncoder encoder;

    private PieceWriter(
            StreamedMessage message,
            Function<MessageLayout, PieceEncoder> encoding,
            ScheduledExecutorService loop,
            Sink sink) {
        this.message = message;
        this.elementMemory = message.elementMemory();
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
            if (elementMemory != null) {
                checks =
                        loop.scheduleWithFixedDelay(
                                this::check,
                                CHECK_INTERVAL_MILLIS,
                                CHECK_INTERVAL_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
            requestPiece();
        });
        return result;
    }

    private void check() {
        if (state == State.WRITING) {
            clientLags = true;
            unloadIfContended();
        } else if (state == State.RESERVING && message.isClosed()) {
            finish(whenClosed);
        }
    }

    private void unloadIfContended() {
        if (encoder != null && elementMemory != null && elementMemory.releaseIfContended()) {
            encoder.unloadGroup();
        }
    }

    private void reserveNextPiece() {
        if (elementMemory == null) {
            requestPiece();
        } else {
            state = State.RESERVING;
            elementMemory.reserve(() -> loop.execute(this::requestPiece));
        }
    }

    private void requestPiece() {
        if (state == State.FINISHED) {
            return;
        }
        state = State.ENCODING;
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
        state = State.WRITING;
        if (clientLags) {
            clientLags = false;
            unloadIfContended();
        }
        CompletionStage<?> _ =
                sink.write(piece, first, last)
                        .whenCompleteAsync(
                                (_, failure) -> {
                                    if (failure != null) {
                                        finish(Status.CANCELLED);
                                    } else if (last) {
                                        finish(Status.OK);
                                    } else {
                                        reserveNextPiece();
                                    }
                                },
                                loop);
    }

    private void finish(Status status) {
        if (state == State.RESERVING && elementMemory != null) {
            elementMemory.cancelWait();
        }
        state = State.FINISHED;
        if (checks != null) {
            checks.cancel(false);
        }
        if (timer != null) {
            timer.cancel(false);
        }
        message.close();
        result.complete(status);
    }
}
