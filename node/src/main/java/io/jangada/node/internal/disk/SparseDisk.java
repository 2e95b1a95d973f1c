package io.jangada.node.internal.disk;

import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * A disk that does not allocate a file's blocks when it creates the file. A new segment then says
 * nothing about the free space, so the journal asks. These methods make no system call.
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

    /** Why the disk takes no more writes, or null while it does. */
    @Nullable IOException failure();

    /** Sets what runs, on any thread, when the disk has failed. It must not block. */
    void setFailureSignal(Runnable signal);
}
