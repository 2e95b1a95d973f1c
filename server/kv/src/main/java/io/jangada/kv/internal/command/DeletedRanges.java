package io.jangada.kv.internal.command;

import io.jangada.kv.Key;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.internal.mvcc.KeyInterval;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The key ranges that the current command has deleted. Nested transactions can hold tens of
 * thousands of overlapping deletes, and each would walk the tombstones of those before it. With
 * this record a command visits each key once. The writer thread owns it.
 */
final class DeletedRanges {

    /** Keyed by start. No two intervals overlap or touch. */
    private final TreeMap<Key, KeyInterval> deleted = new TreeMap<>();

    /** Records a delete, and returns the parts of it that are new, in key order. */
    List<KeyInterval> add(KeyInterval range) {
        if (range.isEmpty()) {
            return List.of();
        }
        Map.Entry<Key, KeyInterval> before = deleted.floorEntry(range.start());
        Key start =
                before != null && before.getValue().reaches(range.start())
                        ? before.getKey()
                        : range.start();
        List<KeyInterval> gaps = new ArrayList<>();
        Key next = range.start();
        Iterator<KeyInterval> later = deleted.tailMap(start, true).values().iterator();
        while (next != null && later.hasNext()) {
            KeyInterval old = later.next();
            if (!range.reaches(old.start())) {
                break;
            }
            if (next.compareTo(old.start()) < 0) {
                gaps.add(new KeyInterval(next, old.start()));
            }
            next = old.end();
            later.remove();
        }
        Key end = next;
        if (next != null && !new KeyInterval(next, range.end()).isEmpty()) {
            gaps.add(new KeyInterval(next, range.end()));
            end = range.end();
        }
        deleted.put(start, new KeyInterval(start, end));
        return gaps;
    }

    /**
     * Notes a put. {@link RequestValidator} refuses a put into a deleted range, but the store still
     * executes one in order, so a later delete has to find its key.
     */
    void put(Key key) {
        Map.Entry<Key, KeyInterval> before = deleted.floorEntry(key);
        if (before != null && before.getValue().reaches(key.successor())) {
            deleted.remove(before.getKey());
        }
    }
}
