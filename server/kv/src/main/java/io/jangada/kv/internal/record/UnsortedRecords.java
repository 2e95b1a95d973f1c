package io.jangada.kv.internal.record;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * A map for one writer and any number of readers, without a lock, that sorts its keys only when a
 * reader asks for their order. Most keys reach the engine before any reader does. No key is ever
 * removed.
 */
final class UnsortedRecords {
    /** Bounds the work of a lookup, even for keys that were chosen to collide. */
    static final int PROBES_MAX = 8;

    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Entry[].class);

    /** A key with its latest value. */
    static final class Entry {
        final byte[] key;
        volatile byte[] value;
        private final int hash;

        /** The entry that was added after this one. */
        volatile @Nullable Entry next;

        private Entry(byte[] key, int hash, byte[] value) {
            this.key = key;
            this.hash = hash;
            this.value = value;
        }
    }

    /** A hash table with linear probing. A larger one replaces it when it is half full. */
    private volatile @Nullable Entry[] slots;

    /** The entries up to {@link #lastSorted}, and those that have found no free slot. */
    private final ConcurrentSkipListMap<byte[], Entry> sorted =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /** Precedes the first entry. */
    private final Entry start = new Entry(new byte[0], 0, new byte[0]);

    /** The last entry that a reader has sorted. A race only makes a reader repeat some work. */
    private volatile Entry lastSorted = start;

    // Owned by the writer.
    private Entry last = start;
    private int size;

    /**
     * @param capacity how many keys are expected
     */
    UnsortedRecords(int capacity) {
        slots = new Entry[2 * capacity + PROBES_MAX];
    }

    /** Only the writer may call this. */
    int size() {
        return size;
    }

    void put(byte[] key, byte[] value) {
        if (2 * size > slots.length) {
            grow();
        }
        int hash = Arrays.hashCode(key);
        int slot = probe(slots, key, hash);
        Entry known = slot < 0 ? sorted.get(key) : slots[slot];
        if (known != null) {
            known.value = value;
            return;
        }
        Entry added = new Entry(key, hash, value);
        if (slot < 0) {
            sorted.put(key, added);
        } else {
            SLOT.setRelease(slots, slot, added);
        }
        last.next = added;
        last = added;
        size++;
    }

    private void grow() {
        @Nullable Entry[] larger = new Entry[2 * slots.length];
        for (Entry entry = start.next; entry != null; entry = entry.next) {
            int slot = probe(larger, entry.key, entry.hash);
            if (slot < 0) {
                sorted.putIfAbsent(entry.key, entry);
            } else {
                larger[slot] = entry;
            }
        }
        slots = larger;
    }

    byte @Nullable [] get(byte[] key) {
        int hash = Arrays.hashCode(key);
        @Nullable Entry[] table = slots;
        int slot = probe(table, key, hash);
        Entry entry = slot < 0 ? sorted.get(key) : (Entry) SLOT.getAcquire(table, slot);
        // The writer may have given a free slot to another key meanwhile.
        return entry != null && Arrays.equals(entry.key, key) ? entry.value : null;
    }

    /** Returns the slot that holds {@code key} or is free for it, or -1 if all are taken. */
    private static int probe(@Nullable Entry[] slots, byte[] key, int hash) {
        long mixed = Integer.toUnsignedLong(hash * 0x9e3779b9);
        int first = (int) ((mixed * (slots.length - PROBES_MAX)) >>> Integer.SIZE);
        for (int slot = first; slot < first + PROBES_MAX; slot++) {
            Entry entry = (Entry) SLOT.getAcquire(slots, slot);
            if (entry == null || (entry.hash == hash && Arrays.equals(entry.key, key))) {
                return slot;
            }
        }
        return -1;
    }

    /** Sorts the new entries and returns all by key. Later writes may also appear in the result. */
    NavigableMap<byte[], Entry> sorted() {
        for (Entry entry = lastSorted.next; entry != null; entry = entry.next) {
            sorted.putIfAbsent(entry.key, entry);
            lastSorted = entry;
        }
        return sorted;
    }

    /** The entry whose key arrived first; null if there is none. */
    @Nullable Entry first() {
        return start.next;
    }
}
