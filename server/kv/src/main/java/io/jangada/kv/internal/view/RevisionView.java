package io.jangada.kv.internal.view;

import io.jangada.kv.Compare;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Page;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.internal.disk.KeyVersions;
import io.jangada.kv.internal.disk.PairCollector;
import io.jangada.kv.internal.disk.VersionReader;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.store.ResultBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Executes range reads and compares at one revision, which the caller must have pinned. */
public record RevisionView(VersionReader versions, long revision) {

    /**
     * Reads a range at this view's revision and reports {@code current} as the store's revision.
     * The result is empty if {@code budget} is exceeded.
     */
    public Result.RangeResult range(Range range, long current, ResultBudget budget) {
        return range(range, current, 0, budget);
    }

    /**
     * For a range in a write: keys that are garbage at {@code compacted} do not count as scanned.
     */
    public Result.RangeResult range(
            Range range, long current, long compacted, ResultBudget budget) {
        boolean isSingleKey = range.keyRange().isSingleKey();
        if (isSingleKey
                && !range.countOnly()
                && range.sort().isByKey()
                && range.filter().isNone()) {
            List<KeyValue> pairs = budget.isExceeded() ? List.of() : get(range, compacted, budget);
            return new Result.RangeResult(current, pairs, false, pairs.size());
        }
        RangeSelection selection = new RangeSelection(this, range, budget);
        if (!isSingleKey && budget.tryUseIndex(range.revision())) {
            selection.select(versions.counter(revision));
        } else if (!budget.isExceeded()) {
            selection.walk(compacted);
        }
        return selection.result(current);
    }

    /** Reads one key, which needs no selection. It counts against the budget as in a walk. */
    private List<KeyValue> get(Range range, long compacted, ResultBudget budget) {
        KeyVersions history = versions.get(range.keyRange().key());
        KeyVersion live = history == null ? null : liveVersion(history);
        boolean isScanned = live != null || (history != null && history.isRetained(compacted));
        if (!isScanned
                || !budget.tryScan()
                || live == null
                || !budget.tryAdd(live, range.keysOnly())) {
            return List.of();
        }
        if (!budget.isStreaming()) {
            return List.of(
                    range.keysOnly()
                            ? KeyVersion.withValue(live, Value.EMPTY)
                            : versions.load(live));
        }
        PairCollector stored = versions.collector(budget, range, revision);
        stored.add(live);
        return stored.finish(revision);
    }

    /**
     * The first keys of a span: up to {@code limit} of them, and no more once they cost {@code
     * bytesMax} bytes.
     */
    public Page page(KeyRange keyRange, long limit, long bytesMax, boolean keysOnly) {
        List<KeyVersion> kvs = new ArrayList<>();
        long bytes = 0;
        for (KeyVersion kv : live(keyRange, Math.max(limit, limit + 1))) {
            if (kvs.size() == limit || bytes >= bytesMax) {
                return new Page(versions.loadAll(kvs, keysOnly), kv.key());
            }
            kvs.add(kv);
            bytes += SizeAccounting.OVERHEAD + kv.key().size() + (keysOnly ? 0 : kv.valueSize());
        }
        return new Page(versions.loadAll(kvs, keysOnly), null);
    }

    /** Whether a compare is true. */
    public boolean evaluate(Compare compare) {
        if (compare.keyRange().isSingleKey()) {
            KeyVersion one = liveVersion(compare.keyRange().key());
            return one == null ? evaluateOnMissingKey(compare) : evaluate(compare, one);
        }
        boolean any = false;

        for (KeyVersion kv : live(compare.keyRange(), Long.MAX_VALUE)) {
            any = true;
            if (!evaluate(compare, kv)) {
                return false;
            }
        }
        return any || evaluateOnMissingKey(compare);
    }

    /** The live versions in key order. The caller expects to need {@code wanted} of them. */
    public Iterable<? extends KeyVersion> live(KeyInterval keys, long wanted) {
        return versions.live(keys, revision, wanted);
    }

    private Iterable<? extends KeyVersion> live(KeyRange keyRange, long wanted) {
        if (!keyRange.isSingleKey()) {
            return live(KeyInterval.of(keyRange), wanted);
        }
        KeyVersion one = liveVersion(keyRange.key());
        return one == null ? List.<KeyVersion>of() : List.of(one);
    }

    private @Nullable KeyVersion liveVersion(Key key) {
        KeyVersions history = versions.get(key);
        return history == null ? null : liveVersion(history);
    }

    @Nullable KeyVersion liveVersion(KeyVersions history) {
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
