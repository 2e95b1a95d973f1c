package io.jangada.raft.internal;

import io.jangada.raft.Entries;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * The payload size of each log entry, by index. Sizes are stored in chunks, so that a log of
 * millions of entries grows without copying and compaction frees memory.
 */
final class EntrySizeTable {
    private static final int CHUNK_BITS = 8;
    private static final int CHUNK_SIZE = 1 << CHUNK_BITS;

    private int[] @Nullable [] chunks = new int[4][];

    /** The number of the chunk in {@code chunks[0]}. Earlier chunks have been compacted. */
    private long firstChunk;

    /** Returns the size of the entry at {@code index}, or 0 if it was never stored. */
    int get(long index) {
        long number = (index >>> CHUNK_BITS) - firstChunk;
        int[] chunk = number >= 0 && number < chunks.length ? chunks[(int) number] : null;
        return chunk == null ? 0 : chunk[(int) index & CHUNK_SIZE - 1];
    }

    /**
     * Frees the chunks that hold only indexes up to {@code index}. Those must not be read or stored
     * again.
     */
    void compact(long index) {
        long first = (index + 1) >>> CHUNK_BITS;
        int dropped = (int) Math.min(chunks.length, first - firstChunk);
        System.arraycopy(chunks, dropped, chunks, 0, chunks.length - dropped);
        Arrays.fill(chunks, chunks.length - dropped, chunks.length, null);
        firstChunk = first;
    }

    void put(Entries entries) {
        for (long index = entries.first(); index <= entries.last(); index++) {
            put(index, entries.size(index));
        }
    }

    void put(long index, int size) {
        int number = (int) ((index >>> CHUNK_BITS) - firstChunk);
        if (number >= chunks.length) {
            chunks = Arrays.copyOf(chunks, Math.max(number + 1, 2 * chunks.length));
        }
        int[] chunk = chunks[number];
        if (chunk == null) {
            chunk = new int[CHUNK_SIZE];
            chunks[number] = chunk;
        }
        chunk[(int) index & CHUNK_SIZE - 1] = size;
    }
}
