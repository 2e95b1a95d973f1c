package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The newest versions of recently used keys, within a number of bytes. Each key has one slot, and a
 * clock hand evicts. Any thread reads and fills the cache, without a lock.
 *
 * <p>A reader notes the slot's entry before it reads the engine, and fills the slot only if that
 * entry is still there. After each write of a key the writer puts a new entry object into its slot,
 * so a version that was replaced meanwhile never enters the cache, or is overwritten before the
 * revision that replaced it is published.
 */
final class HeadCache {

    /** The heap of an entry beyond the bytes of its key and value. */
    private static final int ENTRY_OVERHEAD = 160;

    /** The heap of a slot: its reference and its entry, even an empty one. */
    private static final int SLOT_BYTES = 32;

    private static final int BYTES_PER_SLOT = 256;
    private static final int SLOTS_MAX = 1 << 24;

    /** No entry may take more than this share, so that one large value does not evict many. */
    private static final int ENTRIES_MIN = 16;

    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Entry[].class);
    private static final VarHandle BYTES =
            VarHandles.field(MethodHandles.lookup(), "bytes", long.class);

    /** The contents of a slot. No object is put into a slot twice. */
    static final class Entry {
        private final @Nullable StoredVersion head;

        /** Whether it was read since the hand passed. A race only changes what is evicted. */
        private boolean used;

        private Entry(@Nullable StoredVersion head) {
            this.head = head;
        }
    }

    private final @Nullable Entry[] slots;
    private final long bytesMax;
    private volatile long bytes;

    /** The clock hand. A race only changes what is evicted. */
    private int hand;

    HeadCache(long capacityBytes) {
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

    /** The newest version of {@code key}, if that is what {@code entry} holds. */
    static @Nullable StoredVersion head(@Nullable Entry entry, Key key) {
        if (entry == null || entry.head == null || !entry.head.key().equals(key)) {
            return null;
        }
        if (!entry.used) {
            entry.used = true;
        }
        return entry.head;
    }

    /** Caches a version that was the newest at some time after the slot held {@code seen}. */
    void fill(int slot, @Nullable Entry seen, StoredVersion head) {
        StoredVersion admitted = admit(head);
        if (admitted != null && replace(slot, seen, admitted)) {
            evict();
        }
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
            StoredVersion other = old == null || head(old, key) != null ? null : old.head;
            if (replace(slot, old, admitted == null ? other : admitted)) {
                evict();
                return;
            }
        }
    }

    /** Whether a version of this size is cached with its value. */
    boolean fits(StoredVersion head) {
        return cost(head) <= bytesMax / ENTRIES_MIN;
    }

    private @Nullable StoredVersion admit(StoredVersion head) {
        StoredVersion smaller = fits(head) || head.isInline() ? head : head.with(null);
        return fits(smaller) ? smaller : null;
    }

    private boolean replace(int slot, @Nullable Entry old, @Nullable StoredVersion head) {
        if (!SLOT.compareAndSet(slots, slot, old, new Entry(head))) {
            return false;
        }
        long unused = (long) BYTES.getAndAdd(this, cost(head) - (old == null ? 0 : cost(old.head)));
        return true;
    }

    private void evict() {
        for (int left = 2 * slots.length; left > 0 && bytes > bytesMax; left--) {
            int slot = (hand + 1) % slots.length;
            hand = slot;
            Entry entry = entry(slot);
            if (entry != null && entry.used && left > slots.length) {
                entry.used = false;
            } else if (entry != null && entry.head != null) {
                replace(slot, entry, null);
            }
        }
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
