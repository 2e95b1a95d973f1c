package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads an engine. Any thread may call it. Keys are ordered by unsigned bytes. The caller must not
 * modify an array that it receives. Every method throws {@link EngineException} if it fails.
 */
public interface EngineReader {

    /** Returns the value of {@code key}, or null if there is none. */
    byte @Nullable [] get(Table table, byte[] key);

    /** Returns what {@link #get} would for each key. An engine may fetch them together. */
    default List<byte @Nullable []> getAll(Table table, List<byte[]> keys) {
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        keys.forEach(key -> values.add(get(table, key)));
        return values;
    }

    /**
     * Returns what {@link #getAll} would, for ascending keys that are likely to have few records
     * between them. An engine may find them with one iterator.
     */
    default List<byte @Nullable []> getAdjacent(Table table, List<byte[]> keys) {
        return getAll(table, keys);
    }

    /**
     * Visits the records from {@code from} up to, but not including, {@code to} in ascending order.
     * The scan sees the writes that completed before it began, and no others. The visitor may read
     * and write the engine. A scan keeps engine memory and files in use, so a visitor must not
     * wait; a long walk is a series of scans.
     *
     * @param to null for the end of the table
     */
    void scan(Table table, byte[] from, byte @Nullable [] to, Visitor visitor);

    /**
     * For each position of the two lists, returns the value of the first record that {@link #scan}
     * would visit, or null if there is none. An engine may do that with one iterator.
     */
    default List<byte @Nullable []> firstOfEach(Table table, List<byte[]> from, List<byte[]> to) {
        List<byte @Nullable []> values = new ArrayList<>(from.size());
        for (int i = 0; i < from.size(); i++) {
            values.add(null);
            scan(
                    table,
                    from.get(i),
                    to.get(i),
                    (key, value) -> {
                        values.set(values.size() - 1, value);
                        return false;
                    });
        }
        return values;
    }

    /** Receives the records of a scan. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether the scan continues. */
        boolean visit(byte[] key, byte[] value);
    }
}
