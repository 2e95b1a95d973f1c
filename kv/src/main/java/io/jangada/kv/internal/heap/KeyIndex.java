package io.jangada.kv.internal.heap;

import io.jangada.kv.Key;
import io.jangada.kv.internal.mvcc.KeyInterval;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Maps each key to its version history. Only the writer changes it. Any thread may read it, and may
 * or may not see keys that were added after the revision it has pinned.
 */
final class KeyIndex {

    private final ConcurrentSkipListMap<Key, KeyHistory> ordered = new ConcurrentSkipListMap<>();

    /**
     * The same mapping, for point lookups without the cache misses of a skip list. Never iterated,
     * because its order is not deterministic.
     */
    private final ConcurrentHashMap<Key, KeyHistory> byKey = new ConcurrentHashMap<>();

    @Nullable KeyHistory get(Key key) {
        return byKey.get(key);
    }

    /** The histories of a key range, in key order. */
    Iterable<KeyHistory> in(KeyInterval interval) {
        if (interval.end() == null) {
            return ordered.tailMap(interval.start(), true).values();
        }
        if (interval.isEmpty()) {
            return List.of();
        }
        return ordered.subMap(interval.start(), true, interval.end(), false).values();
    }

    void add(Key key, KeyHistory history) {
        ordered.put(key, history);
        byKey.put(key, history);
    }

    void remove(Key key) {
        ordered.remove(key);
        byKey.remove(key);
    }
}
