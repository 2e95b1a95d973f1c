package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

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

    /** Sets the value of a key. */
    public void put(Table table, byte[] key, byte[] value) {
        add(table, key, value);
        bytes += key.length + (long) value.length;
    }

    /** Deletes a key, whether or not it exists. */
    public void delete(Table table, byte[] key) {
        add(table, key, null);
        bytes += key.length;
    }

    private void add(Table table, byte[] key, byte @Nullable [] value) {
        if (size == keys.length) {
            int capacity = Math.max(CAPACITY_MIN, 2 * size);
            tables = Arrays.copyOf(tables, capacity);
            keys = Arrays.copyOf(keys, capacity);
            values = Arrays.copyOf(values, capacity);
        }
        tables[size] = table;
        keys[size] = key;
        values[size++] = value;
    }

    /** The number of writes. */
    public int size() {
        return size;
    }

    /** The table of the write at {@code index}, which counts from 0 and is below {@link #size}. */
    public Table table(int index) {
        return tables[Objects.checkIndex(index, size)];
    }

    /** The key of the write at {@code index}. */
    public byte[] key(int index) {
        return keys[Objects.checkIndex(index, size)];
    }

    /** The new value of the write at {@code index}; null for a delete. */
    public byte @Nullable [] value(int index) {
        return values[Objects.checkIndex(index, size)];
    }

    /** A read-only view of the writes, in order. It creates an object for each that is read. */
    public List<Write> writes() {
        return new AbstractList<>() {
            @Override
            public Write get(int index) {
                return new Write(table(index), key(index), value(index));
            }

            @Override
            public int size() {
                return size;
            }
        };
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
        size = 0;
        bytes = 0;
    }
}
