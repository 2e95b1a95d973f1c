package io.jangada.kv.internal.record;

import io.jangada.kv.internal.record.PackedVersions.Numbers;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds the versions of a list of stored pairs by their place in the list. */
public interface VersionIndex {

    int size();

    Numbers numbers(int index);

    /** The version with its key; its value may not be read yet. */
    StoredVersion version(int index);

    /** The version at {@code from}, and those after it for as long as {@code fits} accepts them. */
    default List<StoredVersion> versions(int from, Predicate<Numbers> fits) {
        List<StoredVersion> batch = new ArrayList<>();
        batch.add(version(from));
        for (int index = from + 1; index < size() && fits.test(numbers(index)); index++) {
            batch.add(version(index));
        }
        return batch;
    }

    /** About how much heap this takes between reads. */
    long heapBytes();

    /** About how much more it takes while it is read; 0 if a read never scans. */
    default long scanBytes() {
        return 0;
    }
}
