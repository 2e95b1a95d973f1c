package io.jangada.kv;

import org.jspecify.annotations.Nullable;

/**
 * Counts the live keys and the bytes of all uncompacted versions, for the quota. It ignores whether
 * garbage collection has freed a version, so the count is the same on all members. Accessed only by
 * the writer.
 *
 * <p>A compaction at revision C discards the versions replaced or deleted at or before C, and the
 * tombstones before C. Both are known at write time, so the storage keeps for each revision the
 * total that a compaction there discards, and compacting is one lookup.
 */
final class SizeAccounting {

    /**
     * The bytes that a version counts beyond its key and value, for its objects and index entries.
     */
    static final long OVERHEAD = 256;

    /** The counts between two revisions. The fields of {@link SizeAccounting} explain them. */
    record Totals(long keys, long writtenBytes, long compactedBytes, long replacedBytes) {
        static final Totals ZERO = new Totals(0, 0, 0, 0);

        long bytes() {
            return writtenBytes - compactedBytes;
        }
    }

    private long keys;
    private long writtenBytes;
    private long compactedBytes;

    /** Cumulative bytes of replaced versions, and of tombstones before the current revision. */
    private long replacedBytes;

    /** Bytes of the tombstones in the current revision. */
    private long tombstoneBytes;

    SizeAccounting(Totals totals) {
        keys = totals.keys;
        writtenBytes = totals.writtenBytes;
        compactedBytes = totals.compactedBytes;
        replacedBytes = totals.replacedBytes;
    }

    static long cost(Key key, Value value) {
        return OVERHEAD + key.size() + value.size();
    }

    static long cost(Version version) {
        return OVERHEAD + version.key().size() + Version.valueSize(version);
    }

    /** Counts a new version that replaces {@code old}, or is the first of its key. */
    void add(@Nullable Version old, Version version) {
        if (old != null && !old.isTombstone()) {
            keys--;
            replacedBytes += cost(old);
        } else if (old != null && old.modRevision() == version.modRevision()) {
            // A duplicate key in one transaction: the tombstone was overwritten within its
            // revision.
            tombstoneBytes -= cost(old);
            replacedBytes += cost(old);
        }
        writtenBytes += cost(version);
        if (version.isTombstone()) {
            tombstoneBytes += cost(version);
        } else {
            keys++;
        }
    }

    /** Ends a revision, and returns the cumulative bytes that a compaction there discards. */
    long endRevision() {
        long discarded = replacedBytes;
        replacedBytes += tombstoneBytes;
        tombstoneBytes = 0;
        return discarded;
    }

    /** Counts a compaction at a revision for which {@link #endRevision} returned this total. */
    void compact(long discardedBytes) {
        compactedBytes = Math.max(compactedBytes, discardedBytes);
    }

    Totals totals() {
        return new Totals(keys, writtenBytes, compactedBytes, replacedBytes);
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
