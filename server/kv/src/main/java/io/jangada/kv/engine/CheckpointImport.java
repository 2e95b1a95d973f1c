package io.jangada.kv.engine;

import java.nio.ByteBuffer;

/**
 * Builds an engine from the bytes of a {@link Checkpoint}. Both methods throw {@link
 * IllegalArgumentException} if the bytes are not a checkpoint, and {@link EngineException} if they
 * cannot be stored. Not thread-safe.
 */
public interface CheckpointImport extends AutoCloseable {

    /** Consumes the remaining bytes of {@code chunk}. Chunks may end at any byte. */
    void write(ByteBuffer chunk);

    /** Ends the input and returns the engine, which is not yet the active one. */
    StorageEngine finish();

    /** Deletes what was written, unless {@link #finish} has returned. Idempotent. */
    @Override
    void close();
}
