package io.jangada.node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * A {@link StateMachine} whose snapshots are plain streams. Implement {@link #apply}, {@link
 * #writeSnapshot} and {@link #readSnapshot}.
 *
 * <p>The member buffers the serialized snapshot, because a stream cannot be suspended without a
 * thread. Writing or restoring one therefore needs room for its bytes in addition to the state: on
 * the heap, or in the {@link #snapshotBufferDirectory}. The buffer may exceed 2 GiB.
 *
 * <p>An exception from {@link #apply} or {@link #readSnapshot} stops the member. If capturing or
 * writing a snapshot throws, the member reports that and tries again after a pause, so those
 * methods must leave the state unchanged.
 *
 * @param <R> the result of a command, which is delivered to its proposer
 */
public interface StreamingStateMachine<R> extends StateMachine<R> {
    /**
     * Writes the whole state, which may be no bytes at all. The apply thread calls this between two
     * commands, and applies none until it returns; {@link #captureSnapshot} avoids that pause.
     *
     * <p>Equal states must give equal bytes on every member, so do not write in hash order.
     *
     * @param out a stream that is valid during this call. It needs neither buffering nor closing,
     *     but a wrapper that holds bytes back must be flushed or closed
     */
    void writeSnapshot(OutputStream out) throws IOException;

    /**
     * Replaces the whole state with one that {@link #writeSnapshot} wrote on this or another
     * member. The state is not always empty before, so clear it first. The apply thread calls this
     * once it has all bytes of the snapshot and has verified their checksums.
     *
     * <p>Bytes that are left unread stop the member, because they mean that a part of the state was
     * not restored. To ignore them, call {@code in.transferTo(OutputStream.nullOutputStream())}.
     *
     * @param in a stream that is valid during this call, and may be wrapped and closed. Its {@code
     *     available} is 0 only at the end
     */
    void readSnapshot(InputStream in) throws IOException;

    /**
     * Captures the state quickly, so that another thread serializes it while commands are applied
     * again. The apply thread calls this between two commands.
     *
     * <pre>{@code
     * public SnapshotWriter captureSnapshot() {
     *     SortedMap<String, Long> copy = new TreeMap<>(balances);
     *     return out -> write(copy, out);
     * }
     * }</pre>
     *
     * @return a writer that refers only to a copy or an immutable view of the state, or null (the
     *     default) to have {@link #writeSnapshot} called instead
     */
    default @Nullable SnapshotWriter captureSnapshot() {
        return null;
    }

    /**
     * Returns an existing directory in which the member buffers a snapshot beyond its first 4 MiB,
     * or null to buffer all of it on the heap. The default is {@code java.io.tmpdir} for a {@link
     * DurableStateMachine}, and null for any other. The apply thread calls this for each snapshot.
     */
    default @Nullable Path snapshotBufferDirectory() {
        return this instanceof DurableStateMachine
                ? Path.of(System.getProperty("java.io.tmpdir"))
                : null;
    }

    /** Adapts {@link #captureSnapshot} or {@link #writeSnapshot}. Do not override it. */
    @Override
    default Image snapshot() {
        return StreamedSnapshot.capture(this);
    }

    /** Adapts {@link #readSnapshot}. Do not override it. */
    @Override
    default Loader restorer() {
        return new StreamedRestorer(this);
    }

    /** A captured state that is not serialized yet. */
    @FunctionalInterface
    interface SnapshotWriter {
        /**
         * Writes the bytes that {@link StreamingStateMachine#writeSnapshot} would have written at
         * the time of the capture. Called at most once: by the snapshot thread, or by the thread
         * that reads the result of {@link Node#snapshot}.
         */
        void writeTo(OutputStream out) throws IOException;

        /**
         * Releases the captured state. Called once, on any thread, also if the member discards the
         * snapshot without writing it.
         */
        default void close() {}
    }
}
