package io.jangada.kv.internal.view;

import io.jangada.kv.Key;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.internal.disk.IndexedKeys;
import io.jangada.kv.internal.disk.KeyVersions;
import io.jangada.kv.internal.disk.PairCollector;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.mvcc.Ranges;
import io.jangada.kv.store.ResultBudget;

import java.util.List;

/** Builds the result of one range: filters, sorts, limits and counts its keys. */
final class RangeSelection {
    /** A sorted range with a limit sorts and cuts its candidates when it has this many extra. */
    private static final int SORT_BATCH = 1024;

    private final RevisionView view;
    private final Range range;
    private final ResultBudget budget;
    private final int limit;
    private final boolean byKey;
    private final PairCollector pairs;

    /** The live keys, and those of them that the filter admits. */
    private long count;

    private long matches;

    RangeSelection(RevisionView view, Range range, ResultBudget budget) {
        this.view = view;
        this.range = range;
        this.budget = budget;
        limit = Ranges.keysMax(range);
        byKey = range.sort().isByKey();
        pairs = view.versions().collector(budget, range, view.revision());
    }

    /** Visits every key. Those that are garbage at {@code compacted} do not count as scanned. */
    void walk(long compacted) {
        for (KeyVersions history : view.versions().in(range.keyRange())) {
            KeyVersion live = view.liveVersion(history);
            // Members collect garbage at different times, and must reach the same result.
            if ((live != null || history.isRetained(compacted)) && !budget.tryScan()) {
                return;
            }
            if (live != null) {
                add(live);
            }
        }
    }

    /** Visits only the live keys that may be in the result, and leaves the rest to the counter. */
    void select(IndexedKeys counter) {
        KeyInterval keys = KeyInterval.of(range.keyRange());
        if (range.countOnly()) {
            count = counter.count(keys);
        } else if (!byKey
                && range.sort().target() == Range.Target.KEY
                && range.limit() > 0
                && range.filter().isNone()) {
            selectLast(counter, keys);
        } else {
            selectFirst(counter, keys);
        }
    }

    private void selectFirst(IndexedKeys counter, KeyInterval keys) {
        Key last = Key.EMPTY;
        long pageKeys = 0;
        for (KeyVersion live : view.live(keys, byKey ? limit + 1L : Long.MAX_VALUE)) {
            if (!budget.tryScan()) {
                return;
            }
            if (add(live) && byKey) {
                if (matches > limit) {
                    count = counter.countFromPage(keys, pageKeys, last);
                    return;
                }
                last = live.key();
                pageKeys = count;
            }
        }
    }

    private void selectLast(IndexedKeys counter, KeyInterval keys) {
        long wanted = limit + 1L; // One more tells the collector that the limit cuts the range.
        KeyInterval tail = counter.tail(keys, wanted);
        // The tail differs between members, so its surplus does not count as scanned.
        long surplus = counter.count(tail) - wanted;
        for (KeyVersion live : view.live(tail, Long.MAX_VALUE)) {
            if (surplus-- <= 0 && !(budget.tryScan() && add(live))) {
                return;
            }
        }
        count = counter.count(keys);
    }

    /** Returns whether the key is a match. */
    private boolean add(KeyVersion live) {
        count++;
        if (range.countOnly() || !Ranges.admits(range.filter(), live)) {
            return false;
        }
        matches++;
        if (!byKey) {
            pairs.addCandidate(live);
            if (pairs.size() >= 2L * limit + SORT_BATCH) {
                pairs.sortAndLimit(range.sort(), limit);
            }
        } else if (matches <= limit && budget.tryAdd(live, range.keysOnly())) {
            pairs.add(live);
        }
        return true;
    }

    Result.RangeResult result(long currentRevision) {
        if (!byKey && !budget.isExceeded()) {
            pairs.sortAndLimit(range.sort(), limit);
            pairs.countCandidates();
        }
        return budget.isExceeded()
                ? new Result.RangeResult(currentRevision, List.of(), false, 0)
                : new Result.RangeResult(
                        currentRevision, pairs.finish(view.revision()), matches > limit, count);
    }
}
