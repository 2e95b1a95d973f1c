package io.jangada.kv.internal.mvcc;

import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;

import java.util.Comparator;

/** Evaluates the limit, the order and the filter of a {@link Range}. */
public final class Ranges {
    private Ranges() {}

    /** The limit, or the size of the longest list if that is less or there is no limit. */
    public static int keysMax(Range range) {
        long limit = range.limit();
        return limit > 0 ? Math.clamp(limit, 1, Integer.MAX_VALUE) : Integer.MAX_VALUE;
    }

    /** Compares the target field alone. To compare values, they must have been loaded. */
    public static Comparator<KeyVersion> comparator(Range.Sort sort) {
        Comparator<KeyVersion> ascending =
                switch (sort.target()) {
                    case KEY -> Comparator.comparing(KeyVersion::key);
                    case VERSION -> Comparator.comparingLong(KeyVersion::version);
                    case CREATE -> Comparator.comparingLong(KeyVersion::createRevision);
                    case MOD -> Comparator.comparingLong(KeyVersion::modRevision);
                    case VALUE -> Comparator.comparing(each -> ((KeyValue) each).value());
                };
        return sort.order() == Range.Order.DESCENDING ? ascending.reversed() : ascending;
    }

    public static boolean admits(Range.Filter filter, KeyVersion kv) {
        return (filter.minModRevision() == 0 || kv.modRevision() >= filter.minModRevision())
                && (filter.maxModRevision() == 0 || kv.modRevision() <= filter.maxModRevision())
                && (filter.minCreateRevision() == 0
                        || kv.createRevision() >= filter.minCreateRevision())
                && (filter.maxCreateRevision() == 0
                        || kv.createRevision() <= filter.maxCreateRevision());
    }
}
