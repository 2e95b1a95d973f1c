package io.jangada.kv.auth;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * A union of key ranges, merged and sorted so that a binary search tells whether it covers another
 * range.
 */
final class KeyRangeSet {
    /**
     * The keys from {@code start} (inclusive) to {@code end} (exclusive); a null end means no
     * bound.
     */
    private record Interval(Key start, @Nullable Key end) {
        private static Interval of(KeyRange keyRange) {
            if (keyRange.isSingleKey()) {
                return new Interval(keyRange.key(), keyRange.key().successor());
            }
            return new Interval(keyRange.key(), keyRange.isOpen() ? null : keyRange.end());
        }

        private KeyRange toSpan() {
            return end == null ? KeyRange.from(start) : KeyRange.of(start, end);
        }

        private boolean isEmpty() {
            return end != null && end.compareTo(start) <= 0;
        }

        private boolean reaches(@Nullable Key other) {
            return end == null || (other != null && end.compareTo(other) >= 0);
        }
    }

    /** Each list is sorted, and no two of its intervals overlap or touch. */
    private final List<List<Interval>> lists = new ArrayList<>(1);

    private KeyRangeSet() {}

    /** Shares the ranges of {@code sets}, so that each user of a role does not copy them. */
    static KeyRangeSet union(List<KeyRangeSet> sets) {
        KeyRangeSet union = new KeyRangeSet();
        sets.forEach(set -> union.lists.addAll(set.lists));
        return union;
    }

    KeyRangeSet(List<KeyRange> keyRanges) {
        List<Interval> intervals = new ArrayList<>();
        lists.add(intervals);
        List<Interval> sorted =
                keyRanges.stream()
                        .map(Interval::of)
                        .filter(interval -> !interval.isEmpty())
                        .sorted(Comparator.comparing(Interval::start))
                        .toList();
        for (Interval next : sorted) {
            Interval last = intervals.isEmpty() ? null : intervals.getLast();
            if (last == null || !last.reaches(next.start)) {
                intervals.add(next);
            } else if (!last.reaches(next.end)) {
                intervals.set(intervals.size() - 1, new Interval(last.start, next.end));
            }
        }
    }

    /**
     * Whether every key of {@code keyRange} is covered. For an empty range, its start key is
     * checked.
     */
    boolean covers(KeyRange keyRange) {
        Interval wanted = Interval.of(keyRange);
        if (wanted.isEmpty()) {
            wanted = Interval.of(KeyRange.of(keyRange.key()));
        }
        Interval found = farthestContaining(wanted.start);
        while (found != null && found.end != null && !found.reaches(wanted.end)) {
            found = farthestContaining(found.end);
        }
        return found != null;
    }

    /**
     * Returns whether every key of a sorted set is covered. It looks up one key per interval, so
     * the size of the set does not matter.
     *
     * @param ceiling returns the set's first key at or after its argument, or null
     */
    boolean coversAll(Function<Key, @Nullable Key> ceiling) {
        Key key = ceiling.apply(Key.EMPTY);
        while (key != null) {
            Interval found = farthestContaining(key);
            if (found == null) {
                return false;
            }
            key = found.end == null ? null : ceiling.apply(found.end);
        }
        return true;
    }

    /** Returns the covered parts of {@code keyRange}, sorted and disjoint. */
    List<KeyRange> partsOf(KeyRange keyRange) {
        Interval wanted = Interval.of(keyRange);
        List<KeyRange> parts = new ArrayList<>();
        for (List<Interval> intervals : lists) {
            for (Interval each : intervals) {
                Interval part =
                        new Interval(
                                each.start.compareTo(wanted.start) > 0 ? each.start : wanted.start,
                                each.reaches(wanted.end) ? wanted.end : each.end);
                if (!part.isEmpty()) {
                    parts.add(part.toSpan());
                }
            }
        }
        return new KeyRangeSet(parts).lists.getFirst().stream().map(Interval::toSpan).toList();
    }

    /** Returns the interval with {@code key} that ends last, or null if there is none. */
    private @Nullable Interval farthestContaining(Key key) {
        Interval farthest = null;
        for (List<Interval> intervals : lists) {
            Interval found = lastStartingBy(intervals, key);
            if (found != null
                    && (found.end == null || found.end.compareTo(key) > 0)
                    && (farthest == null || found.reaches(farthest.end))) {
                farthest = found;
            }
        }
        return farthest;
    }

    private static @Nullable Interval lastStartingBy(List<Interval> intervals, Key key) {
        int low = 0;
        int high = intervals.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (intervals.get(middle).start.compareTo(key) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high < 0 ? null : intervals.get(high);
    }
}
