package io.jangada.kv;

import org.jspecify.annotations.Nullable;

/**
 * Reads a key range at one revision. The result is a {@link Result.RangeResult}.
 *
 * @param revision the revision to read at; the current one if not positive
 * @param limit the maximum number of keys to return; no limit if not positive
 * @param sort the order of the result, applied before the limit
 * @param filter which keys to return, applied before the limit
 * @param keysOnly whether to return empty values
 * @param countOnly whether to return only the number of keys in the range
 */
public record Range(
        KeyRange keyRange,
        long revision,
        long limit,
        Sort sort,
        Filter filter,
        boolean keysOnly,
        boolean countOnly)
        implements Operation {

    /** Returns a read of all keys in {@code keyRange} at the current revision, in key order. */
    public static Range of(KeyRange keyRange) {
        return new Range(keyRange, 0, 0, Sort.BY_KEY, Filter.NONE, false, false);
    }

    /** Returns a copy that reads at {@code newRevision}. */
    public Range at(long newRevision) {
        return new Range(keyRange, newRevision, limit, sort, filter, keysOnly, countOnly);
    }

    /** Returns a copy with this limit. */
    public Range limit(long newLimit) {
        return new Range(keyRange, revision, newLimit, sort, filter, keysOnly, countOnly);
    }

    /** Returns a copy with this sort order. */
    public Range sort(Sort newSort) {
        return new Range(keyRange, revision, limit, newSort, filter, keysOnly, countOnly);
    }

    /** Returns a copy with this filter. */
    public Range filter(Filter newFilter) {
        return new Range(keyRange, revision, limit, sort, newFilter, keysOnly, countOnly);
    }

    /** Returns a copy that omits the values. */
    public Range withKeysOnly() {
        return new Range(keyRange, revision, limit, sort, filter, true, countOnly);
    }

    /** Returns a copy that only counts the keys. */
    public Range withCountOnly() {
        return new Range(keyRange, revision, limit, sort, filter, keysOnly, true);
    }

    /** The field to sort by. */
    public enum Target {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE;

        private static @Nullable Target of(int number) {
            return switch (number) {
                case 0 -> KEY;
                case 1 -> VERSION;
                case 2 -> CREATE;
                case 3 -> MOD;
                case 4 -> VALUE;
                default -> null;
            };
        }
    }

    /** The direction of the order. */
    public enum Order {
        /** No order was requested; treated as ascending. */
        NONE,
        ASCENDING,
        DESCENDING;

        private static @Nullable Order of(int number) {
            return switch (number) {
                case 0 -> NONE;
                case 1 -> ASCENDING;
                case 2 -> DESCENDING;
                default -> null;
            };
        }
    }

    /** The sort order of a result. Ties are in ascending key order. */
    public record Sort(Order order, Target target) {

        /** The order in which the store holds the keys. */
        public static final Sort BY_KEY = new Sort(Order.NONE, Target.KEY);

        /** Returns the sort with these enum numbers of the etcd API; null if either is unknown. */
        public static @Nullable Sort of(int order, int target) {
            Order named = Order.of(order);
            Target by = Target.of(target);
            if (named == null || by == null) {
                return null;
            }
            return named == Order.NONE && by == Target.KEY ? BY_KEY : new Sort(named, by);
        }

        /** Whether this is ascending key order. */
        public boolean isByKey() {
            return target == Target.KEY && order != Order.DESCENDING;
        }
    }

    /** Inclusive bounds on the revisions of a key; 0 means no bound. */
    public record Filter(
            long minModRevision,
            long maxModRevision,
            long minCreateRevision,
            long maxCreateRevision) {

        /** Every key. */
        public static final Filter NONE = new Filter(0, 0, 0, 0);

        /** Whether it admits every key. */
        public boolean isNone() {
            return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) == 0;
        }
    }
}
