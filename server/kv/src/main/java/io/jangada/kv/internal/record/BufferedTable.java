package io.jangada.kv.internal.record;

import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Iterator;

/**
 * A sorted map for one writer and any number of readers, without a lock. A key above all others is
 * appended to an array, which takes one comparison. The keys that arrive out of order go into
 * {@link UnsortedRecords}. No key is in both, and none is ever removed.
 */
final class BufferedTable {

    /** Marks a deleted record, by its identity. */
    static final byte[] DELETED = new byte[0];

    private static final int CAPACITY_MIN = 8;
    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(byte[][].class);

    private final UnsortedRecords inserted;

    /** Each key, followed by its value. A larger copy replaces the full array. */
    private volatile byte[][] appended;

    /** The records in {@link #appended}. A reader takes this first, and then the array. */
    private volatile int count;

    BufferedTable() {
        this(0, 0);
    }

    /** Takes how many keys are expected to arrive in order, and how many out of order. */
    private BufferedTable(int inOrder, int outOfOrder) {
        appended = new byte[2 * Math.max(inOrder, CAPACITY_MIN)][];
        inserted = new UnsortedRecords(outOfOrder);
    }

    /** Returns an empty table for a load like this one's. */
    BufferedTable successor() {
        return new BufferedTable(count + count / 4, inserted.size() + inserted.size() / 4);
    }

    void put(byte[] key, byte[] value) {
        int size = count;
        if (size > 0 && Arrays.compareUnsigned(key, appended[2 * size - 2]) <= 0) {
            int index = search(key, size);
            if (index >= 0) {
                SLOT.setRelease(appended, 2 * index + 1, value);
            } else {
                inserted.put(key, value);
            }
            return;
        }
        if (2 * size == appended.length) {
            appended = Arrays.copyOf(appended, 4 * size);
        }
        byte[][] slots = appended;
        slots[2 * size] = key;
        slots[2 * size + 1] = value;
        count = size + 1;
    }

    /** The highest key; null if there is none. */
    byte @Nullable [] lastKey() {
        int size = count;
        return size == 0 ? null : keyAt(size - 1);
    }

    byte @Nullable [] get(byte[] key) {
        int index = search(key, count);
        return index >= 0 ? valueAt(index) : inserted.get(key);
    }

    /** Whether a key lies from {@code from} up to, but not including, {@code to}. */
    boolean hasKeyIn(byte[] from, byte[] to) {
        int size = count;
        int index = ceiling(from, size);
        byte[] other = inserted.sorted().ceilingKey(from);
        return (index < size && Arrays.compareUnsigned(keyAt(index), to) < 0)
                || (other != null && Arrays.compareUnsigned(other, to) < 0);
    }

    private int ceiling(byte[] key, int size) {
        int index = search(key, size);
        return index >= 0 ? index : -index - 1;
    }

    private byte[] keyAt(int index) {
        return appended[2 * index];
    }

    private byte[] valueAt(int index) {
        return (byte[]) SLOT.getAcquire(appended, 2 * index + 1);
    }

    /**
     * Searches the first {@code size} appended keys, with the result of {@link
     * Arrays#binarySearch}. Most keys are either older than all or among the last, so the search
     * tries the first key and then goes back from the end in growing steps.
     */
    private int search(byte[] key, int size) {
        byte[][] slots = appended;
        if (size == 0 || Arrays.compareUnsigned(key, slots[0]) < 0) {
            return -1;
        }
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int probe = Math.max((low + high) >>> 1, high - (size - 1 - high));
            int order = Arrays.compareUnsigned(slots[2 * probe], key);
            if (order == 0) {
                return probe;
            } else if (order < 0) {
                low = probe + 1;
            } else {
                high = probe - 1;
            }
        }
        return -low - 1;
    }

    /** Adds the appended records in order, and then the others. Only the writer may call this. */
    @SuppressWarnings("ReferenceEquality")
    void addTo(WriteBatch batch, Table table) {
        byte[][] slots = appended;
        for (int at = 0, end = 2 * count; at < end; at += 2) {
            batch.put(table, slots[at], slots[at + 1] == DELETED ? null : slots[at + 1]);
        }
        for (var entry = inserted.first(); entry != null; entry = entry.next) {
            batch.put(table, entry.key, entry.value == DELETED ? null : entry.value);
        }
    }

    /**
     * Opens a cursor from {@code from} up to, but not including, {@code to}.
     *
     * @param to not below {@code from}; null for the end of the table
     */
    Cursor cursor(byte[] from, byte @Nullable [] to) {
        return new Cursor(from, to);
    }

    /** Walks in key order. It sees every write that preceded it, and may see later ones. */
    final class Cursor {
        private final Iterator<UnsortedRecords.Entry> rest;
        private final int end;
        private UnsortedRecords.@Nullable Entry nextInserted;
        private int nextAppended;

        /** The current record. */
        private byte[] key;

        private byte[] value;

        private Cursor(byte[] from, byte @Nullable [] to) {
            int size = count;
            nextAppended = ceiling(from, size);
            end = to == null ? size : ceiling(to, size);
            var sorted = inserted.sorted();
            rest =
                    (to == null ? sorted.tailMap(from) : sorted.subMap(from, to))
                            .values()
                            .iterator();
            nextInserted = rest.hasNext() ? rest.next() : null;
            key = from;
            value = from;
        }

        /** Moves to the first or the next record; returns false if there is none. */
        boolean advance() {
            UnsortedRecords.Entry other = nextInserted;
            if (nextAppended < end
                    && (other == null
                            || Arrays.compareUnsigned(keyAt(nextAppended), other.key) < 0)) {
                key = keyAt(nextAppended);
                value = valueAt(nextAppended++);
                return true;
            }
            if (other == null) {
                return false;
            }
            key = other.key;
            value = other.value;
            nextInserted = rest.hasNext() ? rest.next() : null;
            return true;
        }

        byte[] key() {
            return key;
        }

        byte[] value() {
            return value;
        }
    }
}
