package io.jangada.node.internal.disk;

import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * A disk that does not allocate a file's blocks when it creates the file. A new segment then says
 * nothing about the free space, so the WAL asks. A shared log makes its submitted writes durable,
 * and completes them in the files after a crash. Only {@link #writeAndWait} blocks.
 */
public interface SparseDisk extends Disk {
    /** Whether the member should report a full disk. Its queued appends may still fit. */
    boolean isSpaceLow();

    /** Whether appends must wait for free space. */
    boolean isSpaceExhausted();

    /** The nanoseconds since writes last had to wait for free space; 0 while they do. */
    long nanosWithRoom();

    /** Sets what runs, on any thread, when appends need wait no longer. It must not block. */
    void setRoomSignal(Runnable signal);

    /** The disk space that one WAL's log may take before it crowds the others out. */
    long logShareBytes();

    /** Whether {@link #writeAndWait} may be called. */
    boolean canWait();

    /**
     * Like {@link #submit}, but blocks until the write is durable, which takes no fsync of its own.
     * After a failure the write may still take effect, before any later one.
     *
     * @param urgent whether the write must not wait for others to join its batch
     */
    void writeAndWait(Disk.Operation.Write write, boolean urgent) throws IOException;

    /** Why the disk takes no more writes, or null while it does. */
    @Nullable IOException failure();

    /** Sets what runs, on any thread, when the disk has failed. It must not block. */
    void setFailureSignal(Runnable signal);
}
