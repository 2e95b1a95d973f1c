package io.jangada.frontend.streaming;

import io.grpc.Status;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.HeapCost;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * A response that is encoded piece by piece while the client reads it. A service sends it in the
 * place of the protobuf object, and the transport closes it when it is sent or the client has gone.
 * A call that has ended may drop it, so its creator also closes it when the call ends. Thread-safe.
 */
public final class StreamedMessage implements AutoCloseable {
    /** The size of the pooled direct buffers in which a message is sent. */
    public static final int PIECE_BYTES = 128 << 10;

    /** The account charges direct memory at twice its size. */
    static final long PIECE_COST_BYTES = 2L * PIECE_BYTES;

    /** The largest message that protobuf can parse. */
    public static final long BYTES_MAX = Integer.MAX_VALUE;

    public final MessageLayout layout;
    final Executor executor;
    final Function<Throwable, Status> statusOfFault;

    volatile @Nullable CallMemory payer;

    /** Held on the executor while elements are loaded, and while their source is released. */
    final Object source = new Object();

    private final Runnable release;
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * @param executor encodes the pieces; it may block, and must not reject a task
     * @param statusOfFault returns the status that ends the call if an element cannot be loaded
     * @param release runs once on {@code executor} when no more elements will be loaded
     * @throws IllegalArgumentException if the layout is larger than {@link #BYTES_MAX}
     */
    public StreamedMessage(
            MessageLayout layout,
            Executor executor,
            Function<Throwable, Status> statusOfFault,
            Runnable release) {
        if (layout.bytes() > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a message has at most %d bytes, was %d".formatted(BYTES_MAX, layout.bytes()));
        }
        this.layout = layout;
        this.executor = executor;
        this.statusOfFault = statusOfFault;
        this.release = release;
    }

    /** Returns the memory that sending {@code layout} takes: a piece and one loaded element. */
    public static long workingBytes(MessageLayout layout) {
        return PIECE_COST_BYTES + HeapCost.ofArray(layout.elementBytesMax());
    }

    /**
     * Lets the message use more memory while that is plentiful, and less while it is short; see
     * {@link PieceMemory}. It is for the only message of {@code call}, whose response must have
     * reserved {@link #workingBytes} when the message is sent. An element may be loaded repeatedly.
     */
    public void adaptTo(CallMemory call) {
        payer = call;
    }

    /** Returns the size in protobuf's encoding. */
    public int bytes() {
        return (int) layout.bytes();
    }

    /** Releases the source of the elements, after the piece that is being encoded. Idempotent. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            executor.execute(() -> {
                synchronized (source) {
                    release.run();
                }
            });
        }
    }

    /** Releases a response of any type that will not be sent. */
    public static void drop(@Nullable Object response) {
        if (response instanceof StreamedMessage streamed) {
            streamed.close();
        }
    }

    boolean isClosed() {
        return closed.get();
    }
}
