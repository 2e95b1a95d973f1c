package io.jangada.kv.internal.disk;

import io.jangada.kv.Key;
import io.jangada.kv.internal.mvcc.VarHandles;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The newest versions of recently used keys, within a number of bytes. Each key has one slot, which
 * holds a short list, and a clock hand evicts. Any thread reads and fills the cache, without a
 * lock.
 *
 * <p>A reader notes the slot's entry before it reads the engine, and fills the slot only if that
 * entry is still there. After each write of a key the writer puts a new entry object into its slot,
 * so a version that was replaced meanwhile never enters the cache, or is overwritten before the
 * revision that replaced it is published.
 */
public final class HeadCache {

    /** The heap of an entry beyond the bytes of its key and value. */
    private static final int ENTRY_OVERHEAD = 184;

    /** The heap of a slot: its reference and its entry, even an empty one. */
    private static final int SLOT_BYTES = 32;

    private static final int BYTES_PER_SLOT = 512;
    private static final int SLOTS_MAX = 1 << 24;

    /** Bounds the work of a lookup, even for keys that were chosen to collide. */
    static final int KEYS_PER_SLOT_MAX = 8;

    /** No entry may take more than this share, so that one large value does not evict many. */
    private static final int ENTRIES_MIN = 16;

    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Entry[].class);
    private static final VarHandle BYTES =
            VarHandles.field(MethodHandles.lookup(), "bytes", long.class);

    /**
     * The list in a slot, newest first. Each change copies it, so no object enters a slot twice.
     */
    static final class Entry {
        private final @Nullable StoredVersion head;
        private final @Nullable Entry next;

        /** Whether it was read since the hand passed. A race only changes what is evicted. */
        private boolean used;

        private Entry(@Nullable StoredVersion head, @Nullable Entry next) {
            this.head = head;
            this.next = next;
        }
    }

    /** A key that has no head for as long as its slot holds {@code seen}. */
    private record Absence(Key key, @Nullable Entry seen) {}

    private final @Nullable Entry[] slots;
    private final long bytesMax;
    private volatile long bytes;

    /** The clock hand. A race only changes what is evicted. */
    private int hand;

    /** The last key that was not found. A race only costs a lookup. */
    private @Nullable Absence absence;

    public HeadCache(long capacityBytes) {
        slots = new @Nullable Entry[Math.clamp(capacityBytes / BYTES_PER_SLOT, 1, SLOTS_MAX)];
        bytesMax = Math.max(0, capacityBytes - (long) SLOT_BYTES * slots.length);
    }

    int slotOf(Key key) {
        long mixed = (key.hashCode() * 0x9e3779b97f4a7c15L) >>> Integer.SIZE;
        return (int) ((mixed * slots.length) >>> Integer.SIZE);
    }

    @Nullable Entry entry(int slot) {
        return (Entry) SLOT.getVolatile(slots, slot);
    }

    /** The newest version of {@code key}, if {@code list} holds it. */
    static @Nullable StoredVersion head(@Nullable Entry list, Key key) {
        for (Entry entry = list; entry != null; entry = entry.next) {
            if (entry.head != null && entry.head.key().equals(key)) {
                if (!entry.used) {
                    entry.used = true;
                }
                return entry.head;
            }
        }
        return null;
    }

    /** Caches a version that was the newest at some time after the slot held {@code seen}. */
    void fill(int slot, @Nullable Entry seen, StoredVersion head) {
        StoredVersion admitted = admit(head);
        if (admitted != null && replace(slot, seen, with(seen, head.key(), admitted))) {
            evict();
        }
    }

    /** Remembers one missing key, because the compare and the put of a create both look for it. */
    void markAbsent(@Nullable Entry seen, Key key) {
        if (key.size() <= bytesMax / ENTRIES_MIN) {
            absence = new Absence(key, seen);
        }
    }

    /** Whether {@code key}, whose slot holds {@code list}, is known to have no head. */
    boolean isAbsent(@Nullable Entry list, Key key) {
        Absence last = absence;
        return last != null && last.seen == list && last.key.equals(key);
    }

    /**
     * The writer calls this after it has changed the newest version of a key.
     *
     * @param head the new one; null to leave the key uncached
     */
    void update(Key key, @Nullable StoredVersion head) {
        StoredVersion admitted = head == null ? null : admit(head);
        int slot = slotOf(key);
        while (true) {
            Entry old = entry(slot);
            if (replace(slot, old, with(old, key, admitted))) {
                evict();
                return;
            }
        }
    }

    /** Copies a list, with {@code head} in place of any version of {@code key}. */
    private static @Nullable Entry with(
            @Nullable Entry list, Key key, @Nullable StoredVersion head) {
        return head == null
                ? without(list, key, KEYS_PER_SLOT_MAX)
                : new Entry(head, without(list, key, KEYS_PER_SLOT_MAX - 1));
    }

    private static @Nullable Entry without(@Nullable Entry list, Key key, int countMax) {
        if (list == null || list.head == null || countMax == 0) {
            return null;
        }
        if (list.head.key().equals(key)) {
            return without(list.next, key, countMax);
        }
        Entry copy = new Entry(list.head, without(list.next, key, countMax - 1));
        copy.used = list.used;
        return copy;
    }

    /** Copies the entries that were read since the hand passed, as unread ones. */
    private static @Nullable Entry usedOf(@Nullable Entry list) {
        if (list == null) {
            return null;
        }
        return list.used ? new Entry(list.head, usedOf(list.next)) : usedOf(list.next);
    }

    /** Whether a version of this size is cached with its value. */
    boolean fits(StoredVersion head) {
        return cost(head) <= bytesMax / ENTRIES_MIN;
    }

    private @Nullable StoredVersion admit(StoredVersion head) {
        StoredVersion smaller = fits(head) || head.isInline() ? head : head.with(null);
        return fits(smaller) ? smaller : null;
    }

    private boolean replace(int slot, @Nullable Entry old, @Nullable Entry list) {
        if (!SLOT.compareAndSet(slots, slot, old, list == null ? new Entry(null, null) : list)) {
            return false;
        }
        Absence last = absence;
        if (last != null && old != null && last.seen == old) {
            absence = null; // It would keep evicted values on the heap.
        }
        long unused = (long) BYTES.getAndAdd(this, costOfAll(list) - costOfAll(old));
        return true;
    }

    private void evict() {
        for (int left = 2 * slots.length; left > 0 && bytes > bytesMax; left--) {
            int slot = (hand + 1) % slots.length;
            hand = slot;
            Entry list = entry(slot);
            if (list != null && list.head != null) {
                replace(slot, list, left > slots.length ? usedOf(list) : null);
            }
        }
    }

    private static long costOfAll(@Nullable Entry list) {
        return list == null ? 0 : cost(list.head) + costOfAll(list.next);
    }

    private static long cost(@Nullable StoredVersion head) {
        return head == null
                ? 0
                : ENTRY_OVERHEAD
                        + (long) head.key().size()
                        + (head.value() == null ? 0 : head.valueSize());
    }

    /** The heap in use, in bytes. */
    long bytes() {
        return bytes + (long) SLOT_BYTES * slots.length;
    }
}
