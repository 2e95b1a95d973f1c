package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Writes that an engine applies atomically and in order. The batch and the engine keep the arrays,
 * so the caller must not modify them afterwards. Not thread-safe.
 */
public final class WriteBatch {

    private static final int CAPACITY_MIN = 8;

    // One slot of each array for each write.
    private Table[] tables = {};
    private byte[][] keys = {};
    private byte[] @Nullable [] values = {};

    /** For each table, one more than the size of its longest key; 0 if it has none. */
    private final int[] keyBounds = new int[Table.values().length];

    private int size;
    private long bytes;

    /** Creates an empty batch. */
    public WriteBatch() {}

    /**
     * One write of a batch.
     *
     * @param value the new value; null for a delete
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Write(Table table, byte[] key, byte @Nullable [] value) {}

    /** Arrays that start with one slot for each {@link Write}. The caller must not modify them. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Columns(Table[] tables, byte[][] keys, byte[] @Nullable [] values) {}

    /** Deletes a key, whether or not it exists. */
    public void delete(Table table, byte[] key) {
        put(table, key, null);
    }

    /** Sets the value of a key, or deletes the key if {@code value} is null. */
    @SuppressWarnings("EnumOrdinal")
    public void put(Table table, byte[] key, byte @Nullable [] value) {
        if (size == keys.length) {
            int capacity = Math.max(CAPACITY_MIN, 2 * size);
            tables = Arrays.copyOf(tables, capacity);
            keys = Arrays.copyOf(keys, capacity);
            values = Arrays.copyOf(values, capacity);
        }
        tables[size] = table;
        keys[size] = key;
        values[size++] = value;
        bytes += key.length + (value == null ? 0L : value.length);
        keyBounds[table.ordinal()] = Math.max(keyBounds[table.ordinal()], key.length + 1);
    }

    /** The number of writes. */
    public int size() {
        return size;
    }

    /** The size of the longest key that is written in {@code table}; -1 if there is none. */
    @SuppressWarnings("EnumOrdinal")
    public int longestKey(Table table) {
        return keyBounds[table.ordinal()] - 1;
    }

    /** The writes without a copy. They are valid until the batch changes. */
    public Columns columns() {
        return new Columns(tables, keys, values);
    }

    /** Returns the writes in order. It creates an object for each. */
    public List<Write> writes() {
        return IntStream.range(0, size)
                .mapToObj(i -> new Write(tables[i], keys[i], values[i]))
                .toList();
    }

    /** The total size of the keys and values. */
    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Removes all writes. */
    public void clear() {
        Arrays.fill(keys, 0, size, null);
        Arrays.fill(values, 0, size, null);
        Arrays.fill(keyBounds, 0);
        size = 0;
        bytes = 0;
    }
}
