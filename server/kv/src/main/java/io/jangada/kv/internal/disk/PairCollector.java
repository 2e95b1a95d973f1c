package io.jangada.kv.internal.disk;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;
import io.jangada.kv.internal.mvcc.Ranges;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.record.PackedKeys;
import io.jangada.kv.internal.record.PackedVersions.Numbers;
import io.jangada.kv.internal.record.PairSizes;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.VersionIndex;
import io.jangada.kv.store.ResultBudget;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Collects the pairs of one result in a {@link VersionList}, and reads their values only at the
 * end, if at all. Where the budget allows no list, it only counts them, and the result repeats the
 * scan.
 */
public final class PairCollector {

    /** A list looks up so many keys, and scans again for more. */
    private static final int LOOKUPS_MAX = 16;

    private final VersionStorage storage;
    private final VersionReader reader;
    private final ResultBudget budget;
    private final boolean keysOnly;

    /** The scan that finds the versions. */
    private final RangeScan scan;

    /** Whether a streamed list asks the budget for the heap of its keys, which saves a scan. */
    private boolean keepsKeys;

    /** Both are null once the versions are only counted. */
    private @Nullable VersionList list;

    private @Nullable PackedKeys keys;

    /** The pairs that the budget has counted. */
    private PairSizes counted;

    /** All candidates of a sort so far. */
    private final PairSizes candidates;

    PairCollector(
            VersionStorage storage, VersionReader reader, ResultBudget budget, RangeScan scan) {
        this.storage = storage;
        this.reader = reader;
        this.budget = budget;
        this.keysOnly = scan.range().keysOnly();
        this.scan = scan;
        this.keepsKeys = !scan.range().keyRange().isSingleKey() && budget.mayKeepKeys();
        this.counted = new PairSizes(keysOnly);
        this.candidates = new PairSizes(keysOnly);
        this.list = new VersionList(reader);
    }

    /** Adds a pair that the budget has counted. */
    public void add(KeyVersion version) {
        counted.add(Numbers.of((StoredVersion) version));
        if (keepsKeys && budget.isStreaming()) {
            pack((StoredVersion) version);
        } else if (budget.isRescanning()) {
            list = null;
        } else if (list != null) {
            list.add((StoredVersion) version, budget.isStreaming());
        }
    }

    private void pack(StoredVersion version) {
        PackedKeys packed = keys == null ? packList() : keys;
        packed.add(version);
        keepsKeys = budget.tryKeepKeys(packed.heapBytes());
        keys = keepsKeys ? packed : null;
    }

    private PackedKeys packList() {
        VersionList held = requireNonNull(list);
        PackedKeys packed = new PackedKeys(!keysOnly);
        for (int index = 0; index < held.size(); index++) {
            packed.add(held.version(index));
        }
        list = null;
        return packed;
    }

    private int count() {
        return (int) counted.count();
    }

    /** Adds a pair that the budget has not counted, as {@link #sortAndLimit} may yet drop it. */
    public void addCandidate(KeyVersion version) {
        candidates.add(Numbers.of((StoredVersion) version));
        int limit = Ranges.keysMax(scan.range());
        long pairs = Math.min(candidates.count(), limit);
        if (list != null && budget.hasRoomToSort(pairs)) {
            list.addCandidate((StoredVersion) version);
        } else {
            list = null;
            budget.requireRoomForPasses(pairs, candidates.count() > limit);
        }
    }

    public int size() {
        return list == null ? count() : list.size();
    }

    /** The sort is stable, so keys that compare equal stay in key order. */
    public void sortAndLimit(Range.Sort sort, int limit) {
        if (list != null) {
            list.sortAndLimit(sort, limit);
        }
    }

    /** Counts the remaining candidates against the budget. */
    public void countCandidates() {
        if (list != null) {
            countSorted(list);
            return;
        }
        int limit = Ranges.keysMax(scan.range());
        if (candidates.count() <= limit) {
            counted = candidates;
        } else {
            countFirst(limit);
        }
        budget.addInPasses(count(), counted.bytes());
    }

    /** Finds the pairs within the limit by the passes that the result will repeat. */
    private void countFirst(int limit) {
        RescannedVersions.Pages pages = pages(reader);
        StoredVersion after = null;
        while (count() < limit) {
            VersionList page = pages.next(after, limit - count());
            if (page.size() == 0) {
                throw reader.missing("a key that an earlier pass of a sort found");
            }
            for (int index = 0; index < page.size(); index++) {
                counted.add(page.numbers(index));
            }
            after = page.version(page.size() - 1);
        }
    }

    private RescannedVersions.Pages pages(VersionReader from) {
        return scan.range().sort().isByKey()
                ? new KeyOrderPages(scan, from)
                : new SortedPages(scan, from, budget.keysPerPass());
    }

    private void countSorted(VersionList sorted) {
        budget.addSorted(sorted.size());
        for (int index = 0; index < sorted.size(); index++) {
            Numbers numbers = sorted.numbers(index);
            counted.add(numbers);
            budget.tryAdd(numbers.keySize(), keysOnly ? 0 : numbers.valueSize());
        }
    }

    /** Returns the list, which may pin {@code revision}. That must be readable by the caller. */
    public List<KeyValue> finish(long revision) {
        if (!budget.isStreaming() || count() == 0) {
            return loadAll();
        }
        RevisionPin pin = storage.retain(revision);
        budget.addPin(pin);
        VersionReader pinned = storage.reader(pin);
        return new StoredPairs(index(pinned, pin), counted, pinned, pin);
    }

    private VersionIndex index(VersionReader pinned, RevisionPin pin) {
        if (keys != null) {
            return keys;
        }
        keepsKeys =
                keepsKeys
                        && list != null
                        && list.holdsAtMost(reader.memory().readAheadBytes())
                        && budget.tryKeepKeys(list.heapBytes());
        if (list == null || (!keepsKeys && count() > LOOKUPS_MAX && scan.yieldsAdjacentKeys())) {
            return new RescannedVersions(pages(pinned), count(), pinned, pin);
        }
        return list.through(pinned, keepsKeys);
    }

    private List<KeyValue> loadAll() {
        return reader.loadAll(requireNonNull(list).first(count()), keysOnly);
    }
}
