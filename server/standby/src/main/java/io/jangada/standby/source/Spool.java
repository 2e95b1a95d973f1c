package io.jangada.standby.source;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * A bounded queue outside the heap, which lasts until it or its connection is closed. One thread
 * uses it. A method may wait for the disk, and throws a {@link StandbyException} if that fails.
 */
public interface Spool extends AutoCloseable {
    boolean hasRoom();

    void add(Bytes chunk);

    /** Removes the oldest chunk, if there is one. */
    @Nullable Bytes poll();

    /** The size of all chunks. */
    long bytes();

    @Override
    void close();
}
