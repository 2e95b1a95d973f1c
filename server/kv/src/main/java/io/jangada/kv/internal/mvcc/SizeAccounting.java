package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Key;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Value;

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
public final class SizeAccounting {

    /**
     * The bytes that a version counts beyond its key and value, for its objects and index entries.
     */
    public static final long OVERHEAD = 256;

    /** The counts between two revisions. The fields of {@link SizeAccounting} explain them. */
    public record Totals(long keys, long writtenBytes, long compactedBytes, long replacedBytes) {
        public static final Totals ZERO = new Totals(0, 0, 0, 0);

        public long bytes() {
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

    public SizeAccounting(Totals totals) {
        keys = totals.keys;
        writtenBytes = totals.writtenBytes;
        compactedBytes = totals.compactedBytes;
        replacedBytes = totals.replacedBytes;
    }

    public static long cost(Key key, Value value) {
        return OVERHEAD + key.size() + value.size();
    }

    public static long cost(KeyVersion version) {
        return OVERHEAD + version.key().size() + version.valueSize();
    }

    /** Counts a new version that replaces {@code old}, or is the first of its key. */
    public void add(@Nullable KeyVersion old, KeyVersion version) {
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

    /** What {@link #endRevision} would return now. */
    public long discardedBytes() {
        return replacedBytes;
    }

    /** Ends a revision, and returns the cumulative bytes that a compaction there discards. */
    public long endRevision() {
        long discarded = replacedBytes;
        replacedBytes += tombstoneBytes;
        tombstoneBytes = 0;
        return discarded;
    }

    /** Counts a compaction at a revision for which {@link #endRevision} returned this total. */
    public void compact(long discardedBytes) {
        compactedBytes = Math.max(compactedBytes, discardedBytes);
    }

    public Totals totals() {
        return new Totals(keys, writtenBytes, compactedBytes, replacedBytes);
    }

    /** The number of live keys. */
    public long keys() {
        return keys;
    }

    public long compactedBytes() {
        return compactedBytes;
    }

    public long bytes() {
        return writtenBytes - compactedBytes;
    }
}
