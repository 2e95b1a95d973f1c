package io.jangada.kv.internal.index;

import io.jangada.kv.Key;
import io.jangada.kv.internal.mvcc.KeyInterval;

import org.jspecify.annotations.Nullable;

/**
 * The keys that remain of recent paged lists, so that a next page counts nothing. A count at a
 * complete revision never changes. Holds at most 150 KiB. Thread-safe.
 */
public final class CountCache {
    private static final int SLOTS = 128;
    private static final int KEY_BYTES_MAX = 1024;

    private record Entry(KeyInterval keys, long revision, long count) {}

    /** Entries are immutable, so a race only loses one. */
    private final @Nullable Entry[] slots = new @Nullable Entry[SLOTS];

    CountCache() {}

    /** Returns the count, or {@link BlockTree#UNKNOWN}. */
    public long get(KeyInterval keys, long revision) {
        Entry entry = slots[slot(keys, revision)];
        return entry != null && entry.revision == revision && entry.keys.equals(keys)
                ? entry.count
                : BlockTree.UNKNOWN;
    }

    public void put(KeyInterval keys, long revision, long count) {
        Key end = keys.end();
        if (keys.start().size() + (end == null ? 0 : end.size()) <= KEY_BYTES_MAX) {
            slots[slot(keys, revision)] = new Entry(keys, revision, count);
        }
    }

    private static int slot(KeyInterval keys, long revision) {
        return Math.floorMod(31 * revision + keys.start().hashCode(), SLOTS);
    }
}
