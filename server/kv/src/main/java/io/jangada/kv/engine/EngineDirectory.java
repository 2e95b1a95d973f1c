package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

/**
 * The place where a member keeps its engine. At most one engine is <em>active</em>, and only that
 * one survives a restart. A replacement is built beside it and then activated in one atomic step.
 * All engines of a directory share its memory. One thread at a time may call these methods, which
 * throw {@link EngineException} if they fail.
 */
public interface EngineDirectory extends AutoCloseable {

    /**
     * Opens the active engine, and deletes all others. Call it once, before the other methods.
     *
     * @return null if no engine was ever activated, or the last one was set aside
     */
    @Nullable StorageEngine open();

    /** Creates an empty engine, which is not yet the active one. */
    StorageEngine create();

    /**
     * Starts to build an engine from a checkpoint. If the disk has no room for both, the import may
     * close and delete an active engine that is corrupt.
     */
    CheckpointImport startImport();

    /**
     * Flushes {@code engine}, waits for that, and durably makes it the active one. The previous
     * engine stays usable until it is closed.
     *
     * @throws IllegalArgumentException if the engine is not an open one of this directory. It may
     *     also refuse one that was created before the active one
     */
    void activate(StorageEngine engine);

    /**
     * Closes the active engine, if it is open, and durably moves it out of the way, in place of any
     * that was set aside before. The directory then has no active engine.
     *
     * @return where the data is now, for the operator
     */
    String setAside();

    /** Closes all engines, imports and checkpoints. Any thread may call this. Idempotent. */
    @Override
    void close();
}
