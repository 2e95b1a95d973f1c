package io.jangada.node;

import io.jangada.raft.Bytes;

/**
 * An {@link Image} that can be read at any offset, and more than once. A leader serves such a
 * snapshot of a {@link DurableStateMachine} to its followers in place, whereas it has to copy any
 * other image to a file first.
 *
 * <p>The snapshot thread calls both methods, so they may wait for the disk. The image may stay open
 * for as long as a follower downloads it, and its bytes must not change meanwhile. An exception is
 * reported, and the member takes another snapshot after a pause.
 */
public interface SeekableImage extends Image {
    /** Returns the number of bytes, which is the total size of the chunks of {@link #next}. */
    long size();

    /**
     * Returns {@code length} bytes from {@code offset} on. It does not affect {@link #next}.
     *
     * @param length positive, and at most {@code size() - offset}
     */
    Bytes read(long offset, int length);
}
