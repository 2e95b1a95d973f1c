package io.jangada.kv.internal.disk;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.Ranges;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.record.PackedVersions;
import io.jangada.kv.internal.record.PackedVersions.Numbers;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.VersionIndex;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * A sortable list of an engine's versions. It holds their keys while they are few, and only their
 * {@link PackedVersions numbers} from then on. One thread builds it, and any thread may then read.
 */
final class VersionList implements VersionIndex {

    private final VersionReader reader;
    private final long sortBytes;

    /** The versions until they are packed, and their cost without values. */
    private final List<StoredVersion> held = new ArrayList<>(1);

    private long heldBytes;
    private @Nullable PackedVersions packed;

    /** How many versions at the start were sorted before the others arrived. */
    private int sortedCount;

    VersionList(VersionReader reader) {
        this.reader = reader;
        this.sortBytes = reader.memory().sortBytes();
    }

    /** Adds a version. With {@code pack}, the list holds no keys from now on. */
    void add(StoredVersion version, boolean pack) {
        if (pack || packed != null) {
            pack().add(Numbers.of(version));
        } else {
            hold(version);
        }
    }

    /** Adds a version, and packs the list once its keys exceed the memory of a sort. */
    void addCandidate(StoredVersion version) {
        add(version, heldBytes > sortBytes);
    }

    private void hold(StoredVersion version) {
        held.add(version);
        heldBytes += SizeAccounting.OVERHEAD + version.key().size();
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

    boolean holdsAtMost(long bytes) {
        return packed == null && heldBytes <= bytes;
    }

    /** Returns this list with its keys, or one that reads them through {@code pinned}. */
    VersionList through(VersionReader pinned, boolean keepKeys) {
        VersionList list = new VersionList(pinned);
        if (keepKeys) {
            held.forEach(list::hold);
        } else {
            list.packed = pack();
        }
        return list;
    }

    @Override
    public int size() {
        return packed == null ? held.size() : packed.size();
    }

    @Override
    public Numbers numbers(int index) {
        return packed == null ? Numbers.of(held.get(index)) : packed.get(index);
    }

    @Override
    public StoredVersion version(int index) {
        if (packed == null) {
            return held.get(index);
        }
        Numbers numbers = packed.get(index);
        StoredVersion version = reader.read(numbers.position());
        // A response has announced its size from these numbers.
        if (!Numbers.of(version).equals(numbers)) {
            throw reader.missing("the matching change of revision " + numbers.modRevision());
        }
        return version;
    }

    /** The first {@code count} versions, with their keys. */
    List<StoredVersion> first(int count) {
        return packed == null && count == held.size()
                ? held
                : IntStream.range(0, count).mapToObj(this::version).toList();
    }

    @Override
    public long heapBytes() {
        return packed == null ? heldBytes : packed.heapBytes();
    }

    /** The sort is stable. The versions must have been added in key order. */
    void sortAndLimit(Range.Sort sort, int limit) {
        IntUnaryOperator order = order(sort);
        int count = Math.min(limit, size());
        PackedVersions all = packed;
        if (all == null) {
            List<StoredVersion> unsorted = List.copyOf(held);
            held.clear();
            heldBytes = 0;
            for (int i = 0; i < count; i++) {
                hold(unsorted.get(order.applyAsInt(i)));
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
                        Ranges.comparator(sort),
                        index ->
                                (int) SizeAccounting.OVERHEAD
                                        + (byValue ? numbers(index).valueSize() : 0),
                        sortBytes);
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
}
