package io.jangada.sim.internal.history;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/** A write to one key: its new value, or null if the key is deleted. */
public record KeyChange(String key, @Nullable String value) {
    /** Sorts by key, so that two lists of changes can be compared. */
    static List<KeyChange> sortedByKey(List<KeyChange> changes) {
        return changes.stream().sorted(Comparator.comparing(KeyChange::key)).toList();
    }

    /** Returns the state of the key after {@code revision} has made this change. */
    Read readAt(long revision) {
        return value == null ? Read.absent(key) : new Read(key, value, revision);
    }

    @Override
    public String toString() {
        return value == null ? key + " removed" : key + "=" + value;
    }
}
