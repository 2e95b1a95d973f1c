package io.jangada.kv.internal.disk;

import io.jangada.kv.internal.record.PackedVersions.Numbers;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.VersionIndex;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A list without keys, of versions that follow each other in {@code scan}. A batch looks up its
 * first key and scans for the others.
 */
record AdjacentVersions(VersionList list, RangeScan scan, VersionReader reader)
        implements VersionIndex {
    /** Starting a scan costs about as much as this many lookups. */
    private static final int LOOKUPS_MAX = 4;

    @Override
    public int size() {
        return list.size();
    }

    @Override
    public Numbers numbers(int index) {
        return list.numbers(index);
    }

    @Override
    public StoredVersion version(int index) {
        return list.version(index);
    }

    @Override
    public List<StoredVersion> versions(int from, Predicate<Numbers> fits) {
        int end = from + 1;
        while (end < size() && fits.test(numbers(end))) {
            end++;
        }
        int count = end - from;
        List<StoredVersion> batch = new ArrayList<>(count);
        batch.add(version(from));
        if (count > LOOKUPS_MAX) {
            scan.visit(
                    reader,
                    batch.getFirst().key(),
                    count - 1L,
                    found ->
                            Numbers.of(found).equals(numbers(from + batch.size()))
                                    && batch.add(found)
                                    && batch.size() < count);
        }
        // If the scan has missed a version, its lookup finds it or reports why it is gone.
        while (batch.size() < count) {
            batch.add(version(from + batch.size()));
        }
        return batch;
    }

    @Override
    public long heapBytes() {
        return list.heapBytes();
    }
}
