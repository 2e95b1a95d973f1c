package io.jangada.frontend.streaming;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.grpc.Status;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.memory.CallMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;

/**
 * Writes a {@link StreamedMessage} under backpressure: it encodes pieces on the message's executor,
 * and writes them on the event loop. Unless the message has a {@link PieceMemory}, it encodes the
 * next piece only when the socket has taken the last.
 */
public final class PieceWriter {
    /** The transport of the pieces. Called on the event loop. */
    public interface Sink {
        /** Writes and releases {@code piece}. The result succeeds when the socket has taken it. */
        Future<?> write(ByteBuf piece, boolean first, boolean last);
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
    private @Nullable ScheduledFuture<?> checks;
    private boolean encoding;
    private int unsentPieces;
    private boolean wroteAny;

    /** Set when no further piece will be encoded. */
    private @Nullable Status outcome;

    /** Whether a check has found the latest write pending. */
    private boolean clientLags;

    /**
     * @param encoder encodes the layout of {@code message} for the transport
     */
    public PieceWriter(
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
     * Writes the message, and closes it. Call it on the event loop, where the result completes when
     * no write is pending. Any status but OK means that the message is incomplete.
     */
    public CompletableFuture<Status> start() {
        if (memory != null && memory.canDropElement()) {
            checks =
                    loop.scheduleWithFixedDelay(
                            this::check, CHECK_MILLIS, CHECK_MILLIS, MILLISECONDS);
        }
        loop.execute(this::advance);
        return result;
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
            outcome = Status.CANCELLED;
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
            } finally {
                encoder.pause();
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
        var _ =
                sink.write(piece, first, last)
                        .addListener(sent -> loop.execute(() -> onSent(sent.isSuccess())));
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
        if (checks != null) {
            checks.cancel(false);
        }
        if (memory != null) {
            memory.finish();
        }
        message.close();
        result.complete(status);
    }
}
