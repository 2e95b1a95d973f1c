package io.jangada.kv.internal.disk;

/** Divides the heap that a store on an engine may use, and sizes the buffers of one request. */
public record EngineMemory(long cacheBytes) {

    /** The records of a large delete then reach the engine while they are in the CPU's cache. */
    private static final long BUFFER_BYTES_MAX = 1 << 20;

    private static final long SORT_BYTES_MAX = 2 << 20;
    private static final long READ_AHEAD_BYTES_MAX = 256 << 10;

    public EngineMemory {
        if (cacheBytes < 0) {
            throw new IllegalArgumentException(
                    "cacheBytes must not be negative, was " + cacheBytes);
        }
    }

    /** The unwritten changes beyond which the writer does not wait for the commit. */
    public long writeBufferBytes() {
        return Math.min(cacheBytes / 4, BUFFER_BYTES_MAX);
    }

    /** The changes below which a buffered commit waits for later ones. */
    long bufferedCommitBytes() {
        return Math.min(cacheBytes / 32, BUFFER_BYTES_MAX / 2);
    }

    long indexBytes() {
        return cacheBytes / 8;
    }

    long headCacheBytes() {
        return cacheBytes - writeBufferBytes() - indexBytes();
    }

    /** What one cursor reads at once; it always reads one record. */
    public long readAheadBytes() {
        return Math.min(cacheBytes / 16, READ_AHEAD_BYTES_MAX);
    }

    /** The keys and values that one sorted range holds; it always holds two pairs. */
    long sortBytes() {
        return Math.min(cacheBytes / 8, SORT_BYTES_MAX);
    }
}
