package io.jangada.kv;

import org.jspecify.annotations.Nullable;

/**
 * A watch event: one change of one key.
 *
 * @param kv the new version, or the {@link KeyValue#isTombstone tombstone} of a deletion
 * @param prev the previous version; null if the key did not exist, or if that version was compacted
 *     before the watcher reached this change
 */
public record Event(KeyValue kv, @Nullable KeyValue prev) {
    /** The objects of one pair. */
    private static final long PAIR_OVERHEAD = 128;

    /** The approximate size of this event in a response, including the previous value. */
    long bytes() {
        return kv.key().size() + kv.value().size() + (prev == null ? 0L : prev.value().size());
    }

    /** The approximate heap that this event takes if it shares nothing with the store. */
    long heapBytes() {
        return heapBytes(kv, kv.value().size())
                + (prev == null ? 0 : heapBytes(prev, prev.value().size()));
    }

    static long heapBytes(KeyValue pair, int valueSize) {
        return PAIR_OVERHEAD + pair.key().size() + valueSize;
    }
}
