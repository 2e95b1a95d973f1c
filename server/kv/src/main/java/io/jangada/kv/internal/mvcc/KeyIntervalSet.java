package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Key;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A union of key intervals. Any thread may read one that no longer changes. */
public final class KeyIntervalSet {
    /** No two intervals overlap or touch. */
    private final TreeMap<Key, KeyInterval> byStart = new TreeMap<>();

    /** Adds an interval, and returns the parts of it that are new, in key order. */
    public List<KeyInterval> add(KeyInterval range) {
        if (range.isEmpty()) {
            return List.of();
        }
        Map.Entry<Key, KeyInterval> before = byStart.floorEntry(range.start());
        Key start =
                before != null && before.getValue().reaches(range.start())
                        ? before.getKey()
                        : range.start();
        List<KeyInterval> gaps = new ArrayList<>();
        Key next = range.start();
        Iterator<KeyInterval> later = byStart.tailMap(start, true).values().iterator();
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
        byStart.put(start, new KeyInterval(start, end));
        return gaps;
    }

    /** Returns the longest interval that contains {@code key}, or null if the set lacks it. */
    public @Nullable KeyInterval intervalOf(Key key) {
        Map.Entry<Key, KeyInterval> before = byStart.floorEntry(key);
        KeyInterval found = before == null ? null : before.getValue();
        return found == null || new KeyInterval(key, found.end()).isEmpty() ? null : found;
    }

    /** Removes the whole interval that contains {@code key}, if there is one. */
    public void removeIntervalOf(Key key) {
        KeyInterval found = intervalOf(key);
        if (found != null) {
            byStart.remove(found.start());
        }
    }

    /** The intervals in key order. The caller must not change them. */
    public Collection<KeyInterval> intervals() {
        return byStart.values();
    }
}
