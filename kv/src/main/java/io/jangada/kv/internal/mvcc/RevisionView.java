package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Compare;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Page;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Span;
import io.jangada.kv.Value;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Executes range reads and compares at one revision, which the caller must have pinned. */
public record RevisionView(VersionReader versions, long revision) {

    /** A sorted range with a limit sorts and cuts its candidates when it has this many extra. */
    private static final int SORT_BATCH = 1024;

    /**
     * Reads a range at this view's revision and reports {@code current} as the store's revision.
     * The result is empty if {@code budget} is exceeded.
     */
    public Result.RangeResult range(Range range, long current, ResultMeter budget) {
        return range(range, current, 0, budget);
    }

    /**
     * For a range in a write: keys that are garbage at {@code compacted} do not count as scanned.
     */
    public Result.RangeResult range(Range range, long current, long compacted, ResultMeter budget) {
        int limit = Ranges.keysMax(range);
        boolean byKey = range.sort().isByKey();
        PairCollector kvs = versions.collector(budget, range, revision);
        long count = 0;
        long matches = 0;
        for (KeyVersions history : versions.in(range.span())) {
            KeyVersion kv = liveVersion(history);
            // Members collect garbage at different times, and must reach the same result.
            if ((kv != null || history.isRetained(compacted)) && !budget.tryScan()) {
                break;
            }
            if (kv == null) {
                continue;
            }
            count++;
            if (range.countOnly() || !Ranges.admits(range.filter(), kv)) {
                continue;
            }
            matches++;
            if (!byKey) {
                budget.requireRoomFor(Math.min(matches, limit));
                kvs.addCandidate(kv);
                if (kvs.size() >= 2L * limit + SORT_BATCH) {
                    kvs.sortAndLimit(range.sort(), limit);
                }
            } else if (matches <= limit && budget.tryAdd(kv, range.keysOnly())) {
                kvs.add(kv);
            }
        }
        if (!byKey && !budget.isExceeded()) {
            kvs.sortAndLimit(range.sort(), limit);
            kvs.countCandidates();
        }
        if (budget.isExceeded()) {
            return new Result.RangeResult(current, List.of(), false, 0);
        }
        return new Result.RangeResult(current, kvs.finish(revision), matches > limit, count);
    }

    /**
     * The first keys of a span: up to {@code limit} of them, and no more once they cost {@code
     * bytesMax} bytes.
     */
    public Page page(Span span, long limit, long bytesMax, boolean keysOnly) {
        List<KeyValue> kvs = new ArrayList<>();
        long bytes = 0;
        for (KeyVersions history : versions.in(span)) {
            KeyVersion kv = liveVersion(history);
            if (kv == null) {
                continue;
            }
            if (kvs.size() == limit || bytes >= bytesMax) {
                return new Page(List.copyOf(kvs), kv.key());
            }
            KeyValue one = keysOnly ? KeyVersion.withValue(kv, Value.EMPTY) : versions.load(kv);
            kvs.add(one);
            bytes += SizeAccounting.cost(one.key(), one.value());
        }
        return new Page(List.copyOf(kvs), null);
    }

    /** Whether a compare is true. */
    public boolean evaluate(Compare compare) {
        boolean any = false;
        for (KeyVersions history : versions.in(compare.span())) {
            KeyVersion kv = liveVersion(history);
            if (kv == null) {
                continue;
            }
            any = true;
            if (!evaluate(compare, kv)) {
                return false;
            }
        }
        return any || evaluateOnMissingKey(compare);
    }

    public @Nullable KeyVersion liveVersion(KeyVersions history) {
        KeyVersion version = history.at(revision);
        return version == null || version.isTombstone() ? null : version;
    }

    private boolean evaluate(Compare compare, KeyVersion kv) {
        int order =
                switch (compare.target()) {
                    case VERSION -> Long.compare(kv.version(), compare.number());
                    case CREATE -> Long.compare(kv.createRevision(), compare.number());
                    case MOD -> Long.compare(kv.modRevision(), compare.number());
                    case LEASE -> Long.compare(kv.lease(), compare.number());
                    case VALUE -> versions.load(kv).value().compareTo(compare.value());
                };
        return evaluate(compare.relation(), order);
    }

    public static boolean evaluateOnMissingKey(Compare compare) {
        return compare.target() != Compare.Target.VALUE
                && evaluate(compare.relation(), Long.compare(0, compare.number()));
    }

    private static boolean evaluate(Compare.Relation relation, int order) {
        return switch (relation) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
        };
    }
}
