package io.jangada.simtools.model;

import io.jangada.kv.Compare;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Value;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/** Evaluates ranges and compares on the keys of one revision. */
final class QueryModel {
    private QueryModel() {}

    /** The keys of {@code keyRange}, in ascending order. */
    static List<KeyValue> select(SortedMap<Key, KeyValue> keys, KeyRange keyRange) {
        return keys.values().stream()
                .filter(kv -> KeyRangeModel.contains(keyRange, kv.key()))
                .toList();
    }

    static Result.RangeResult range(SortedMap<Key, KeyValue> keys, Range range, long revision) {
        List<KeyValue> all = select(keys, range.keyRange());
        List<KeyValue> matching =
                all.stream()
                        .filter(kv -> !range.countOnly() && matches(range.filter(), kv))
                        .sorted(order(range.sort()))
                        .map(kv -> range.keysOnly() ? withoutValue(kv) : kv)
                        .toList();
        boolean more = range.limit() > 0 && matching.size() > range.limit();
        List<KeyValue> kvs = more ? matching.subList(0, (int) range.limit()) : matching;
        return new Result.RangeResult(revision, kvs, more, all.size());
    }

    private static KeyValue withoutValue(KeyValue kv) {
        return new KeyValue(
                kv.key(),
                kv.createRevision(),
                kv.modRevision(),
                kv.version(),
                Value.EMPTY,
                kv.lease());
    }

    private static boolean matches(Range.Filter filter, KeyValue kv) {
        return isWithin(kv.modRevision(), filter.minModRevision(), filter.maxModRevision())
                && isWithin(
                        kv.createRevision(),
                        filter.minCreateRevision(),
                        filter.maxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    private static Comparator<KeyValue> order(Range.Sort sort) {
        Comparator<KeyValue> ascending =
                switch (sort.target()) {
                    case KEY -> Comparator.comparing(KeyValue::key);
                    case VERSION -> Comparator.comparingLong(KeyValue::version);
                    case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
                    case MOD -> Comparator.comparingLong(KeyValue::modRevision);
                    case VALUE -> Comparator.comparing(KeyValue::value);
                };
        return (sort.order() == Range.Order.DESCENDING ? ascending.reversed() : ascending)
                .thenComparing(KeyValue::key);
    }

    static boolean holds(SortedMap<Key, KeyValue> keys, Compare compare) {
        List<KeyValue> found = select(keys, compare.keyRange());
        if (found.isEmpty()) {
            KeyValue missing = new KeyValue(Key.EMPTY, 0, 0, 0, Value.EMPTY, 0);
            return compare.target() != Compare.Target.VALUE && holds(missing, compare);
        }
        return found.stream().allMatch(kv -> holds(kv, compare));
    }

    private static boolean holds(KeyValue kv, Compare compare) {
        long difference =
                switch (compare.target()) {
                    case VERSION -> kv.version() - compare.number();
                    case CREATE -> kv.createRevision() - compare.number();
                    case MOD -> kv.modRevision() - compare.number();
                    case LEASE -> kv.lease() - compare.number();
                    case VALUE -> kv.value().compareTo(compare.value());
                };
        return switch (compare.relation()) {
            case EQUAL -> difference == 0;
            case NOT_EQUAL -> difference != 0;
            case GREATER -> difference > 0;
            case LESS -> difference < 0;
        };
    }
}
