package io.jangada.kv;

import io.jangada.kv.PackedVersions.Numbers;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * Collects versions of an engine. It holds their keys while they are few, and only their {@link
 * PackedVersions numbers} from then on.
 */
final class StoredPairCollector implements PairCollector {

    private final EngineStorage storage;
    private final EngineVersionReader reader;
    private final ResultBudget budget;
    private final boolean keysOnly;

    /** The versions until they are packed, and their cost without values. */
    private final List<StoredVersion> held = new ArrayList<>();

    private long heldBytes;
    private @Nullable PackedVersions packed;

    /** How many versions at the start were sorted before the others arrived. */
    private int sortedCount;

    StoredPairCollector(
            EngineStorage storage,
            EngineVersionReader reader,
            ResultBudget budget,
            boolean keysOnly) {
        this.storage = storage;
        this.reader = reader;
        this.budget = budget;
        this.keysOnly = keysOnly;
    }

    @Override
    public void add(Version version) {
        add((StoredVersion) version, budget.isStreaming());
    }

    @Override
    public void addCandidate(Version version) {
        add((StoredVersion) version, heldBytes > storage.memory().sortBytes());
    }

    private void add(StoredVersion version, boolean pack) {
        if (pack || packed != null) {
            pack().add(Numbers.of(version));
        } else {
            held.add(version);
            heldBytes += SizeAccounting.OVERHEAD + version.key().size();
        }
    }

    private PackedVersions pack() {
        PackedVersions all = packed;
        if (all == null) {
            all = new PackedVersions();
            for (StoredVersion version : held) {
                all.add(Numbers.of(version));
            }
            held.clear();
            packed = all;
        }
        return all;
    }

    @Override
    public int size() {
        return packed == null ? held.size() : packed.size();
    }

    private Numbers numbers(int index) {
        return packed == null ? Numbers.of(held.get(index)) : packed.get(index);
    }

    private StoredVersion version(int index) {
        return packed == null ? held.get(index) : reader.read(packed.get(index).position());
    }

    @Override
    public void sortAndLimit(Range.Sort sort, int limit) {
        IntUnaryOperator order = order(sort);
        int count = Math.min(limit, size());
        PackedVersions all = packed;
        if (all == null) {
            List<StoredVersion> unsorted = List.copyOf(held);
            held.clear();
            heldBytes = 0;
            for (int i = 0; i < count; i++) {
                add(unsorted.get(order.applyAsInt(i)), false);
            }
        } else {
            PackedVersions kept = new PackedVersions();
            for (int i = 0; i < count; i++) {
                kept.add(all.get(order.applyAsInt(i)));
            }
            packed = kept;
        }
        sortedCount = count;
    }

    /** Maps each position in the sorted list to the index of its version. */
    private IntUnaryOperator order(Range.Sort sort) {
        int count = size();
        if (sort.target() == Range.Target.KEY) {
            // Only descending keys need a sort. New versions arrive in ascending order, after all
            // sorted ones, so it needs no key.
            int added = count - sortedCount;
            return position -> position < added ? count - 1 - position : position - added;
        }
        boolean byValue = sort.target() == Range.Target.VALUE;
        int[] sorted =
                ExternalSort.sort(
                        count,
                        index -> sortItem(index, byValue),
                        sort.comparator(),
                        index ->
                                (int) SizeAccounting.OVERHEAD
                                        + (byValue ? numbers(index).valueSize() : 0),
                        storage.memory().sortBytes());
        return position -> sorted[position];
    }

    /** Returns a pair with only what the comparator needs. */
    private KeyValue sortItem(int index, boolean byValue) {
        Numbers numbers = numbers(index);
        Value value = byValue ? reader.load(version(index)).value() : Value.EMPTY;
        return new KeyValue(
                Key.EMPTY,
                numbers.createRevision(),
                numbers.modRevision(),
                numbers.version(),
                value,
                0);
    }

    @Override
    public void countCandidates() {
        for (int index = 0; index < size(); index++) {
            Numbers numbers = numbers(index);
            budget.tryAdd(numbers.keySize(), keysOnly ? 0 : numbers.valueSize());
        }
    }

    @Override
    public List<KeyValue> finish(long revision) {
        if (!isStreamed()) {
            return loadAll();
        }
        StoredPairs pairs = stream(storage.retain(revision));
        budget.addStreamed(pairs);
        return pairs;
    }

    @Override
    public List<KeyValue> finishUnder(Pin pin) {
        return isStreamed() ? Collections.unmodifiableList(stream(pin)) : loadAll();
    }

    private boolean isStreamed() {
        return budget.isStreaming() && size() > 0;
    }

    private StoredPairs stream(Pin pin) {
        return new StoredPairs(pack(), keysOnly, storage.reader(pin), pin);
    }

    private List<KeyValue> loadAll() {
        KeyValue[] pairs = new KeyValue[size()];
        for (int index = 0; index < pairs.length; index++) {
            StoredVersion version = version(index);
            pairs[index] =
                    keysOnly ? Version.withValue(version, Value.EMPTY) : reader.load(version);
        }
        return List.of(pairs);
    }
}
