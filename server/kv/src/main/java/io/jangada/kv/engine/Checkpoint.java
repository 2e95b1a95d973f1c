package io.jangada.kv.engine;

import java.nio.ByteBuffer;

/**
 * The contents of an engine at one moment, as bytes that {@link EngineDirectory#startImport} of the
 * same kind of engine accepts. Equal contents need not give equal bytes. A checkpoint stays
 * readable after its engine is closed. One thread at a time may read it.
 */
public interface Checkpoint extends AutoCloseable {

    /** The number of bytes. */
    long size();

    /**
     * Fills {@code target} with the bytes from {@code offset} on. The first call verifies the
     * engine's checksums, so that corruption is not copied to another member.
     *
     * @throws IndexOutOfBoundsException if fewer bytes remain than {@code target} has room for
     * @throws EngineException if the data is corrupt or cannot be read
     */
    void read(long offset, ByteBuffer target);

    /** Releases the checkpoint's files. Any thread may call this. Idempotent. */
    @Override
    void close();
}
