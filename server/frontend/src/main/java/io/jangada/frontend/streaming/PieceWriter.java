package io.jangada.frontend.streaming;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.Status;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.memory.CallMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;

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
    private static final long CHECK_MILLIS = 50;

    /**
     * Held while a message encodes without memory for its element. The heap's headroom so holds at
     * most one such element, and no response that has begun waits for a slow client of another.
     */
    static final Object RELOADING = new Object();

    private final StreamedMessage message;
    private final @Nullable PieceMemory memory;
    private final int pieceBytes;
    private final ByteBufAllocator allocator;
    private final ScheduledExecutorService loop;
    private final Sink sink;
    private final CompletableFuture<Status> result = new CompletableFuture<>();

    /** Used by the message's executor while it encodes, and otherwise by the event loop. */
    private final MessageEncoder encoder;

    // Owned by the event loop.
    private Status whenClosed = Status.CANCELLED;
    private final List<Future<?>> timers = new ArrayList<>(2);
    private boolean encoding;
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
        CallMemory payer = message.payer;
        this.memory = payer == null ? null : new PieceMemory(payer, message.layout);
        // A paused stream holds no more than after any other of its writes.
        this.pieceBytes = StreamedMessage.PIECE_BYTES / (payer == null ? 2 : 1);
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
        return new PieceWriter(message, MessageEncoder.grpc(message.layout), allocator, loop, sink)
                .start();
    }

    /** Like {@link #writeGrpc}, but writes JSON between two texts. */
    public static CompletableFuture<Status> writeJson(
            String before,
            StreamedMessage message,
            String after,
            ByteBufAllocator allocator,
            ScheduledExecutorService loop,
            Sink sink) {
        MessageEncoder encoder = MessageEncoder.json(before, message.layout, after);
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
            startTimers();
            advance();
        });
        return result;
    }

    private void startTimers() {
        StreamedMessage.Deadline deadline = message.deadline;
        if (deadline != null) {
            Runnable expire =
                    () -> {
                        whenClosed = deadline.status();
                        message.close();
                    };
            timers.add(loop.schedule(expire, deadline.atNanos() - System.nanoTime(), NANOSECONDS));
        }
        if (memory != null && memory.canDropElement()) {
            timers.add(
                    loop.scheduleWithFixedDelay(
                            this::check, CHECK_MILLIS, CHECK_MILLIS, MILLISECONDS));
        }
    }

    private void check() {
        if (!encoding) {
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
        if (encoding || result.isDone()) {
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
        } else if (memory != null) {
            memory.askForElement(clientLags);
        }
        boolean reloads = memory != null && !memory.coversElement();
        encoding = true;
        message.executor.execute(() -> encode(pieces, reloads));
    }

    /** Runs on the message's executor. */
    private void encode(int pieces, boolean reloads) {
        Status end = encodePieces(pieces, reloads);
        if (end != null) {
            message.close();
        }
        loop.execute(() -> onEncoded(end));
    }

    /** Returns null unless the message has ended. */
    private @Nullable Status encodePieces(int pieces, boolean reloads) {
        synchronized (message.source) {
            try {
                for (int i = 0; i < pieces && !message.isClosed(); i++) {
                    if (reloads ? reloadAndEncodePiece() : encodePiece()) {
                        return Status.OK;
                    }
                }
                return null;
            } catch (RuntimeException | OutOfMemoryError fault) {
                return message.statusOfFault.apply(fault);
            }
        }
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
        ByteBuf piece = allocator.directBuffer(pieceBytes);
        try {
            ByteBuffer target = piece.nioBuffer(0, pieceBytes);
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
        if (result.isDone()) {
            return;
        }
        encoding = false;
        outcome = end;
        if (clientLags && unsentPieces > 0) {
            unloadIfContended();
        }
        clientLags = false;
        advance();
    }

    private void write(ByteBuf piece, boolean last) {
        if (result.isDone()) {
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
        } else if (!result.isDone()) {
            finish(Status.CANCELLED);
        }
    }

    private void finish(Status status) {
        timers.forEach(timer -> timer.cancel(false));
        if (memory != null) {
            memory.finish();
        }
        message.close();
        result.complete(status);
    }
}
