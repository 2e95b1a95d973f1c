package io.jangada.kv;

import java.util.TreeMap;

/**
 * Counts the live keys and the bytes of all uncompacted versions, for the quota. It ignores whether
 * garbage collection has freed a version, so the count is the same on all members. Accessed only by
 * the writer.
 *
 * <p>A compaction at revision C discards the versions replaced or deleted at or before C, and the
 * tombstones before C. Both are known at write time, so this class stores for each revision the
 * total that a compaction there discards, and compacting is one lookup.
 */
final class SizeAccounting {

    /**
     * The bytes that a version counts beyond its key and value, for its objects and index entries.
     */
    static final long OVERHEAD = 256;

    private static final int CHUNK_BITS = 12;
    private static final int CHUNK_MASK = (1 << CHUNK_BITS) - 1;

    /**
     * For each revision, the cumulative bytes that a compaction there discards; stored in chunks.
     */
    private final TreeMap<Long, long[]> discardedByRevision = new TreeMap<>();

    private long[] newest = new long[1 << CHUNK_BITS];

    /** The chunk number of {@link #newest}; -1 at first. */
    private long newestNumber = -1;

    private long keys;
    private long writtenBytes;
    private long compactedBytes;

    /** Cumulative bytes of replaced versions, and of tombstones before the current revision. */
    private long replacedBytes;

    /** Bytes of the tombstones in the current revision. */
    private long tombstoneBytes;

    static long cost(Key key, Value value) {
        return OVERHEAD + key.size() + value.size();
    }

    private static long cost(KeyValue version) {
        return cost(version.key(), version.value());
    }

    /** Counts a new version. */
    void add(KeyValue version) {
        writtenBytes += cost(version);
        if (version.isTombstone()) {
            tombstoneBytes += cost(version);
        } else {
            keys++;
        }
    }

    /** Counts a new version that replaces {@code old}. */
    void replace(KeyValue old, KeyValue version) {
        if (!old.isTombstone()) {
            keys--;
            replacedBytes += cost(old);
        } else if (old.modRevision() == version.modRevision()) {
            // A duplicate key in one transaction: the tombstone was overwritten within its
            // revision.
            tombstoneBytes -= cost(old);
            replacedBytes += cost(old);
        }
        add(version);
    }

    /** Ends {@code revision}. Must be called for each revision in order. */
    void endRevision(long revision) {
        if (revision >> CHUNK_BITS != newestNumber) {
            newestNumber = revision >> CHUNK_BITS;
            newest = new long[1 << CHUNK_BITS];
            discardedByRevision.put(newestNumber, newest);
        }
        newest[(int) revision & CHUNK_MASK] = replacedBytes;
        replacedBytes += tombstoneBytes;
        tombstoneBytes = 0;
    }

    /** Subtracts the bytes that a compaction at {@code revision} discards. */
    void compact(long revision) {
        long[] chunk = discardedByRevision.get(revision >> CHUNK_BITS);
        if (chunk != null) {
            compactedBytes = Math.max(compactedBytes, chunk[(int) revision & CHUNK_MASK]);
        }
        discardedByRevision.headMap(revision >> CHUNK_BITS).clear();
    }

    /** The number of live keys. */
    long keys() {
        return keys;
    }

    long compactedBytes() {
        return compactedBytes;
    }

    long bytes() {
        return writtenBytes - compactedBytes;
    }
}
