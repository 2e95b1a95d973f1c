package io.jangada.kv;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.PackedVersions.Numbers;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;

/**
 * Collects versions of an engine in a {@link VersionList}. Where the budget allows no list, it only
 * counts them, and the result repeats the scan.
 */
final class StoredPairCollector implements PairCollector {

    private final EngineStorage storage;
    private final EngineVersionReader reader;
    private final ResultBudget budget;
    private final boolean keysOnly;

    /** The scan that finds the versions; null if they come from elsewhere. */
    private final @Nullable RangeScan scan;

    /** Null once the versions are only counted. */
    private @Nullable VersionList list;

    /** The pairs that the budget has counted, and their cost. */
    private int count;

    private long bytes;

    StoredPairCollector(
            EngineStorage storage,
            EngineVersionReader reader,
            ResultBudget budget,
            boolean keysOnly,
            @Nullable RangeScan scan) {
        this.storage = storage;
        this.reader = reader;
        this.budget = budget;
        this.keysOnly = keysOnly;
        this.scan = scan;
        this.list = new VersionList(reader);
    }

    @Override
    public void add(Version version) {
        count(version.key().size(), Version.valueSize(version));
        if (scan != null && budget.isRescanning()) {
            list = null;
        }
        if (list != null) {
            list.add((StoredVersion) version, budget.isStreaming());
        }
    }

    private void count(int keySize, int valueSize) {
        count++;
        bytes += SizeAccounting.OVERHEAD + keySize + (keysOnly ? 0 : valueSize);
    }

    @Override
    public void addCandidate(Version version) {
        VersionList candidates = requireNonNull(list);
        candidates.addCandidate((StoredVersion) version);
        budget.requireRoomToSort(
                Math.min(candidates.size(), requireNonNull(scan).range().keysMax()));
    }

    @Override
    public int size() {
        return list == null ? count : list.size();
    }

    @Override
    public void sortAndLimit(Range.Sort sort, int limit) {
        requireNonNull(list).sortAndLimit(sort, limit);
    }

    @Override
    public void countCandidates() {
        VersionList sorted = requireNonNull(list);
        budget.addSorted(sorted.size());
        for (int index = 0; index < sorted.size(); index++) {
            Numbers numbers = sorted.numbers(index);
            count(numbers.keySize(), numbers.valueSize());
            budget.tryAdd(numbers.keySize(), keysOnly ? 0 : numbers.valueSize());
        }
    }

    @Override
    public List<KeyValue> finish(long revision) {
        if (!isStreamed()) {
            return loadAll();
        }
        Pin pin = storage.retain(revision);
        budget.addPin(pin);
        return stream(pin);
    }

    @Override
    public List<KeyValue> finishUnder(Pin pin) {
        return isStreamed() ? Collections.unmodifiableList(stream(pin)) : loadAll();
    }

    private boolean isStreamed() {
        return budget.isStreaming() && count > 0;
    }

    private StoredPairs stream(Pin pin) {
        EngineVersionReader pinned = storage.reader(pin);
        VersionIndex versions =
                list != null
                        ? list.packFor(pinned)
                        : new RescannedVersions(
                                new KeyOrderPages(requireNonNull(scan), pinned),
                                count,
                                pinned,
                                pin);
        return new StoredPairs(versions, bytes, keysOnly, pinned, pin);
    }

    private List<KeyValue> loadAll() {
        VersionList versions = requireNonNull(list);
        KeyValue[] pairs = new KeyValue[count];
        for (int index = 0; index < pairs.length; index++) {
            StoredVersion version = versions.version(index);
            pairs[index] =
                    keysOnly ? Version.withValue(version, Value.EMPTY) : reader.load(version);
        }
        return List.of(pairs);
    }
}
