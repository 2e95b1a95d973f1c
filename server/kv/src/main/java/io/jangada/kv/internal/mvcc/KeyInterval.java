package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;

import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code start} up to, but not including, {@code end}. Unlike in a {@link KeyRange},
 * no key has a special meaning, so any two keys can bound an interval.
 *
 * @param end null if the interval has no upper bound
 */
public record KeyInterval(Key start, @Nullable Key end) {

    public static KeyInterval of(KeyRange keyRange) {
        if (keyRange.isSingleKey()) {
            return new KeyInterval(keyRange.key(), keyRange.key().successor());
        }
        return new KeyInterval(keyRange.key(), keyRange.isOpen() ? null : keyRange.end());
    }

    public boolean isEmpty() {
        return end != null && end.compareTo(start) <= 0;
    }

    /** Returns whether the interval ends at {@code key} or later. */
    public boolean reaches(Key key) {
        return end == null || end.compareTo(key) >= 0;
    }

    /** The keys that are in both intervals, which may be none. */
    public KeyInterval intersection(KeyInterval other) {
        return new KeyInterval(
                start.compareTo(other.start) >= 0 ? start : other.start,
                end != null && other.reaches(end) ? end : other.end);
    }
}
