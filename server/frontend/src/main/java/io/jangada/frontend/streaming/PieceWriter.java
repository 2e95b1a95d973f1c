package io.jangada.frontend.streaming;

import io.grpc.Status;
import io.jangada.frontend.encoding.MessageEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Writes a {@link StreamedMessage} under backpressure: it encodes pieces on the message's executor,
 * and writes them on the event loop. Unless the message has a {@link PieceMemory}, it encodes the
 * next piece only when the socket has taken the last.
 */
public final class PieceWriter {
    /** The transport of the pieces. Called on the event loop. */
    public interface Sink {
        /**
         * Writes and releases {@code piece}. Returns a stage that completes when the socket has
         * taken it, and fails if the client has gone.
         */
        CompletionStage<?> write(ByteBuf piece, boolean first, boolean last);
    }

    /** How often a message that can reload its element checks whether others need the memory. */
    private static final long CHECK_INTERVAL_MILLIS = 50;

    /**
     * Held while a message encodes without memory for its element. The heap's headroom so holds at
     * most one such element, and no response that has begun waits for a slow client of another.
     */
    static final Object RELOADING = new Object();

    private enum State {
        /** Only the socket has work, if any. */
        IDLE,
        ENCODING,
        FINISHED
    }

    private final StreamedMessage message;
    private final @Nullable PieceMemory memory;
    private final ByteBufAllocator allocator;
    private final ScheduledExecutorService loop;
    private final Sink sink;
    private final CompletableFuture<Status> result = new CompletableFuture<>();

    /** Used by the message's executor while it encodes, and otherwise by the event loop. */
    private final MessageEncoder encoder;

    // Owned by the event loop.
    private Status whenClosed = Status.CANCELLED;
    private @Nullable Future<?> timer;
    private @Nullable Future<?> checks;
    private State state = State.IDLE;
    private int unsentPieces;
    private boolean wroteAny;

    /** Set when no further piece will be encoded. */
    private @Nullable Status outcome;

    /** Whether a check has found the latest write pending. */
    private boolean clientLags;

    private PieceWriter(
            StreamedMessage message,
            MessageEncoder encoder,
            ByteBufAllocator allocator,
            ScheduledExecutorService loop,
            Sink sink) {
        this.message = message;
        this.memory = message.newMemory();
        this.encoder = encoder;
        this.allocator = allocator;
        this.loop = loop;
        this.sink = sink;
    }

    /**
     * Writes {@code message} with its gRPC prefix, and closes it. The result completes on {@code
     * loop} when no write is pending. Any status but OK means that the message is incomplete.
     */
    public static CompletableFuture<Status> writeGrpc(
            StreamedMessage message,
            ByteBufAllocator allocator,
            ScheduledExecutorService loop,
            Sink sink) {
        MessageEncoder encoder = MessageEncoder.grpc(message.layout());
        return new PieceWriter(message, encoder, allocator, loop, sink).start();
    }

    /** Like {@link #writeGrpc}, but writes JSON between two texts. */
    public static CompletableFuture<Status> writeJson(
            String before,
            StreamedMessage message,
            String after,
            ByteBufAllocator allocator,
            ScheduledExecutorService loop,
            Sink sink) {
        MessageEncoder encoder = MessageEncoder.json(before, message.layout(), after);
        return new PieceWriter(message, encoder, allocator, loop, sink).start();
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
            if (memory != null && memory.canDropElement()) {
                checks =
                        loop.scheduleWithFixedDelay(
                                this::check,
                                CHECK_INTERVAL_MILLIS,
                                CHECK_INTERVAL_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
            advance();
        });
        return result;
    }

    private void check() {
        if (state == State.IDLE) {
            clientLags = true;
            unloadIfContended();
        }
    }

    private void unloadIfContended() {
        if (memory != null && memory.releaseElementIfContended()) {
            encoder.unload();
        }
    }

    /** Takes the next step, after a piece was sent or the executor has finished. */
    private void advance() {
        if (state != State.IDLE) {
            return;
        }
        if (outcome == null && message.isClosed()) {
            outcome = whenClosed;
        }
        if (outcome == null) {
            startEncoding();
        } else if (unsentPieces == 0) {
            finish(outcome);
        } else if (memory != null) {
            memory.shrinkTo(unsentPieces);
        }
    }

    private void startEncoding() {
        int pieces = memory != null ? memory.reservePieces(unsentPieces) : 1 - unsentPieces;
        if (pieces == 0) {
            return;
        } else if (!message.tryBeginEncoding()) {
            advance();
            return;
        }
        if (memory != null) {
            memory.askForElement(clientLags);
        }
        boolean reloads = memory != null && !memory.coversElement();
        state = State.ENCODING;
        message.executor().execute(() -> encode(pieces, reloads));
    }

    /** Runs on the message's executor. */
    private void encode(int pieces, boolean reloads) {
        Status end = null;
        try {
            for (int i = 0; i < pieces && end == null && !message.isClosed(); i++) {
                end = (reloads ? reloadAndEncodePiece() : encodePiece()) ? Status.OK : null;
            }
        } catch (RuntimeException | OutOfMemoryError fault) {
            end = message.statusOf(fault);
        } finally {
            if (end != null) {
                message.close();
            }
            message.endEncoding();
        }
        Status status = end;
        loop.execute(() -> onEncoded(status));
    }

    private boolean reloadAndEncodePiece() {
        synchronized (RELOADING) {
            boolean last = encodePiece();
            encoder.unload();
            return last;
        }
    }

    /** Passes the next piece to the event loop, and returns whether it is the last. */
    private boolean encodePiece() {
        ByteBuf piece = allocator.directBuffer(StreamedMessage.PIECE_BYTES);
        try {
            ByteBuffer target = piece.nioBuffer(0, StreamedMessage.PIECE_BYTES);
            boolean last = encoder.fill(target);
            // A short last piece moves to a smaller buffer, because a stream pays only for that.
            piece.writerIndex(target.position()).capacity(target.position());
            loop.execute(() -> write(piece, last));
            return last;
        } catch (RuntimeException | Error fault) {
            piece.release();
            throw fault;
        }
    }

    private void onEncoded(@Nullable Status end) {
        if (state == State.FINISHED) {
            return;
        }
        state = State.IDLE;
        outcome = end;
        if (clientLags && unsentPieces > 0) {
            unloadIfContended();
        }
        clientLags = false;
        advance();
    }

    private void write(ByteBuf piece, boolean last) {
        if (state == State.FINISHED) {
            piece.release();
            return;
        }
        boolean first = !wroteAny;
        wroteAny = true;
        unsentPieces++;
        CompletionStage<?> _ =
                sink.write(piece, first, last)
                        .whenCompleteAsync((_, failure) -> onSent(failure == null), loop);
    }

    private void onSent(boolean succeeded) {
        unsentPieces--;
        if (succeeded) {
            advance();
        } else if (state != State.FINISHED) {
            finish(Status.CANCELLED);
        }
    }

    private void finish(Status status) {
        state = State.FINISHED;
        if (checks != null) {
            checks.cancel(false);
        }
        if (timer != null) {
            timer.cancel(false);
        }
        if (memory != null) {
            memory.finish();
        }
        message.close();
        result.complete(status);
    }
}
