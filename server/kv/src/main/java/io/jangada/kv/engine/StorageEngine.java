package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * An embedded, ordered key-value database without a log of its own. One thread at a time writes,
 * and any thread reads.
 *
 * <p>A write is visible at once and durable later. After a crash the engine holds a prefix of its
 * batches, each whole, which includes at least those before the last completed {@link #flush}.
 *
 * <p>Every method throws {@link EngineException} if it fails, also after {@link #close}.
 */
public interface StorageEngine extends EngineReader, AutoCloseable {

    /**
     * Returns a reader that never waits for the disk: it throws {@link NotCachedException} instead.
     */
    EngineReader cached();

    /**
     * Applies a batch atomically. The caller may then clear and reuse it. The call waits while the
     * engine's write buffers are full, and may wait while {@linkplain #isDiskFull the disk is}.
     */
    void write(WriteBatch batch);

    /**
     * Starts to make all earlier writes durable, and returns at once. The future completes on any
     * thread, and exceptionally only if the engine has failed or was closed.
     */
    CompletableFuture<Void> flush();

    /**
     * Starts to give the space of deleted records back to the file system, and returns at once.
     * This may rewrite all data, so call it only once a good share of the data was deleted.
     */
    CompletableFuture<Void> reclaimSpace();

    /**
     * Captures the current contents without copying them. Only the writing thread may call this,
     * and it may have to wait for a flush. The caller must close the checkpoint.
     */
    Checkpoint checkpoint();

    /** Reads all stored data and verifies its checksums. */
    void verify();

    /**
     * Returns the first corruption or I/O error that any thread has met in this engine, including
     * the engine's own threads; null if there is none. After a corruption, only the calls that read
     * the corrupt data fail, and a later failure of another kind is returned in its place. Never
     * throws.
     */
    @Nullable EngineException failure();

    /**
     * Whether the engine lacks the disk space to make writes durable, or soon would. Cheap, and
     * never throws.
     */
    boolean isDiskFull();

    /** Whether the disk is full or nearly so, so that every byte is worth reclaiming. Cheap. */
    default boolean isSpaceLow() {
        return isDiskFull();
    }

    /**
     * Makes sure that a small write, and the flush after it, would not wait for disk space. On a
     * full disk the engine gives up its reserve for that, so call this only in order to free space.
     *
     * @return false if there is no room even so
     */
    default boolean tryMakeRoom() {
        return !isDiskFull();
    }

    /**
     * Whether the engine has run out of disk space, so that {@link #write} would wait until there
     * is more. Cheap, and never throws.
     */
    default boolean isWaitingForSpace() {
        return false;
    }

    /**
     * The length of the longest key that the engine has memory for now, or {@link
     * Integer#MAX_VALUE} for any; never less than 1 KiB. The owner should refuse requests that add
     * longer ones; {@link #write} accepts them. Cheap, and never throws.
     */
    default int keyBytesMax() {
        return Integer.MAX_VALUE;
    }

    /**
     * Whether the engine has met a key so long that its memory suffices for only one read at a
     * time. A walk over the store holds several copies of such a key, so the owner should run one
     * walk at a time too. Cheap, and never throws.
     */
    default boolean hasOversizedKeys() {
        return false;
    }

    /** The approximate size of the engine's files, in bytes. Never throws. */
    long diskBytes();

    /**
     * Releases the engine without flushing it. Calls in progress on other threads finish or fail.
     * An engine that is not the active one of its {@link EngineDirectory} is deleted. Idempotent.
     */
    @Override
    void close();
}
