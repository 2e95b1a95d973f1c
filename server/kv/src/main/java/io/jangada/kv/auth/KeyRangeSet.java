package io.jangada.kv.auth;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.mvcc.KeyIntervalSet;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The keys that one or more roles permit. It does not change once it is built. */
final class KeyRangeSet {
    private final List<KeyIntervalSet> roles = new ArrayList<>(1);

    private KeyRangeSet() {}

    KeyRangeSet(List<KeyRange> keyRanges) {
        roles.add(new KeyIntervalSet());
        keyRanges.forEach(range -> roles.getFirst().add(KeyInterval.of(range)));
    }

    /** Shares the ranges of {@code sets}, so that each user of a role does not copy them. */
    static KeyRangeSet union(List<KeyRangeSet> sets) {
        KeyRangeSet union = new KeyRangeSet();
        sets.forEach(set -> union.roles.addAll(set.roles));
        return union;
    }

    /**
     * Whether every key of {@code keyRange} is covered. For an empty range, its start key is
     * checked.
     */
    boolean covers(KeyRange keyRange) {
        return coversAll(keyRange.key(), key -> keyRange.contains(key) ? key : null);
    }

    /**
     * Returns whether every key of a sorted set is covered. It looks up one key per interval, so
     * the size of the set does not matter.
     *
     * @param ceiling returns the set's first key at or after its argument, or null
     */
    boolean coversAll(Function<Key, @Nullable Key> ceiling) {
        return coversAll(ceiling.apply(Key.EMPTY), ceiling);
    }

    private boolean coversAll(@Nullable Key first, Function<Key, @Nullable Key> ceiling) {
        Key key = first;
        while (key != null) {
            KeyInterval found = intervalOf(key);
            if (found == null) {
                return false;
            }
            key = found.end() == null ? null : ceiling.apply(found.end());
        }
        return true;
    }

    private @Nullable KeyInterval intervalOf(Key key) {
        for (KeyIntervalSet role : roles) {
            KeyInterval found = role.intervalOf(key);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the covered parts of {@code keyRange}, sorted and disjoint. */
    List<KeyRange> partsOf(KeyRange keyRange) {
        KeyInterval wanted = KeyInterval.of(keyRange);
        KeyIntervalSet parts = new KeyIntervalSet();
        for (KeyIntervalSet role : roles) {
            role.intervals().forEach(each -> parts.add(each.intersection(wanted)));
        }
        return parts.intervals().stream().map(KeyRangeSet::toKeyRange).toList();
    }

    private static KeyRange toKeyRange(KeyInterval keys) {
        Key end = keys.end();
        return end == null ? KeyRange.from(keys.start()) : KeyRange.of(keys.start(), end);
    }
}
