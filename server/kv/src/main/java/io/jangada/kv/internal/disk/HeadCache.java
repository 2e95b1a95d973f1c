package io.jangada.kv.internal.disk;

import io.jangada.kv.Key;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.VarHandles;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * The newest versions of recently used keys, within a number of bytes. Each key has one slot, which
 * holds a {@link HeadBucket}, and a clock hand evicts. A head saves a lookup as a value does, and
 * is far smaller, so the hand takes only values while the heads have at most half of the bytes. Any
 * thread reads and fills the cache, without a lock.
 *
 * <p>A reader notes the slot's bucket before it reads the engine, and fills the slot only if that
 * bucket is still there. After each write of a key the writer puts a new bucket into its slot, so a
 * version that was replaced meanwhile never enters the cache, or is overwritten before the revision
 * that replaced it is published.
 */
public final class HeadCache {
    private static final int BYTES_PER_SLOT = 512;
    private static final int SLOTS_MAX = 1 << 24;

    /** No key or value may take more than this share, so that a large one does not evict many. */
    private static final int ENTRIES_MIN = 16;

    /**
     * A larger value is cached only when it is read. Most are never read on this member, and the
     * garbage collector would copy each of them before its eviction.
     */
    static final int WRITTEN_VALUE_BYTES_MAX = 16 << 10;

    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(HeadBucket[].class);
    private static final VarHandle HEAD_BYTES =
            VarHandles.field(MethodHandles.lookup(), "headBytes", long.class);
    private static final VarHandle VALUE_BYTES =
            VarHandles.field(MethodHandles.lookup(), "valueBytes", long.class);

    /** A key that has no head for as long as its slot holds {@code seen}. */
    private record Absence(Key key, HeadBucket seen) {}

    private final HeadBucket[] slots;
    private final long bytesMax;
    private final long entryBytesMax;
    private final long keyBytesMax;
    private volatile long headBytes;
    private volatile long valueBytes;

    /** The clock hand. A race only changes what is evicted. */
    private int hand;

    /** The last key that was not found. A race only costs a lookup. */
    private @Nullable Absence absence;

    public HeadCache(long capacityBytes) {
        slots = new HeadBucket[Math.clamp(capacityBytes / BYTES_PER_SLOT, 1, SLOTS_MAX)];
        Arrays.fill(slots, HeadBucket.EMPTY);
        bytesMax = Math.max(0, capacityBytes - (long) HeadBucket.SLOT_BYTES * slots.length);
        entryBytesMax = bytesMax / ENTRIES_MIN;
        keyBytesMax = Math.min(entryBytesMax, HeadBucket.KEY_BYTES_MAX);
    }

    int slotOf(Key key) {
        long mixed = (Arrays.hashCode(key.array()) * 0x9e3779b97f4a7c15L) >>> Integer.SIZE;
        return (int) ((mixed * slots.length) >>> Integer.SIZE);
    }

    HeadBucket bucket(int slot) {
        return (HeadBucket) SLOT.getVolatile(slots, slot);
    }

    /** The value of {@code version}, if it is cached. */
    @Nullable Value value(StoredVersion version) {
        HeadBucket bucket = bucket(slotOf(version.key()));
        StoredVersion head = bucket.hasValue(version.key()) ? bucket.head(version.key()) : null;
        return head != null && head.id() == version.id() ? head.value() : null;
    }

    /** Caches a version that was the newest at some time after the slot held {@code seen}. */
    void fill(int slot, HeadBucket seen, StoredVersion head) {
        if (head.key().size() > keyBytesMax) {
            return;
        }
        byte[] value = head.value() == null ? null : keptApart(head.value(), entryBytesMax);
        if (replace(slot, seen, seen.with(head.key().array(), Records.encode(head), value))) {
            evict();
        }
    }

    /** Remembers one missing key, because the compare and the put of a create both look for it. */
    void markAbsent(HeadBucket seen, Key key) {
        if (fits(key.size())) {
            absence = new Absence(key, seen);
        }
    }

    /** Whether {@code key}, whose slot holds {@code bucket}, is known to have no head. */
    boolean isAbsent(HeadBucket bucket, Key key) {
        Absence last = absence;
        return last != null && last.seen == bucket && last.key.equals(key);
    }

    /** The writer calls this after it has written a head, whose encoding is {@code record}. */
    void update(Key key, byte[] record, Value value) {
        if (key.size() > keyBytesMax) {
            remove(key);
            return;
        }
        byte[] kept = keptApart(value, Math.min(entryBytesMax, WRITTEN_VALUE_BYTES_MAX));
        int slot = slotOf(key);
        HeadBucket old;
        do {
            old = bucket(slot);
        } while (!replace(slot, old, old.with(key.array(), record, kept)));
        evict();
    }

    /** The writer calls this after it has changed a head that is not to be cached. */
    void remove(Key key) {
        int slot = slotOf(key);
        HeadBucket old;
        do {
            old = bucket(slot);
        } while (!replace(slot, old, old.without(key.array())));
    }

    /** The bytes of a value that is neither part of its record nor too large; or else null. */
    private static byte @Nullable [] keptApart(Value value, long bytesMax) {
        return Records.isInline(value.size()) || value.size() > bytesMax ? null : value.array();
    }

    /** Whether a key or a value of this size is small enough to be cached. */
    boolean fits(int bytes) {
        return bytes <= entryBytesMax;
    }

    private boolean replace(int slot, HeadBucket old, HeadBucket changed) {
        if (!SLOT.compareAndSet(slots, slot, old, changed)) {
            return false;
        }
        Absence last = absence;
        if (last != null && last.seen == old) {
            absence = null; // It would keep evicted values on the heap.
        }
        long unusedHeads = (long) HEAD_BYTES.getAndAdd(this, changed.headBytes() - old.headBytes());
        long unusedValues =
                (long) VALUE_BYTES.getAndAdd(this, changed.valueBytes() - old.valueBytes());
        return true;
    }

    private void evict() {
        for (int left = 2 * slots.length; left > 0 && headBytes + valueBytes > bytesMax; left--) {
            int slot = (hand + 1) % slots.length;
            hand = slot;
            HeadBucket bucket = bucket(slot);
            boolean takesHeads = headBytes > bytesMax / 2;
            if ((takesHeads ? bucket.headBytes() : bucket.valueBytes()) > 0) {
                int kept = left > slots.length ? bucket.takeUsed() : 0;
                replace(slot, bucket, takesHeads ? bucket.retain(kept) : bucket.retainValues(kept));
            }
        }
    }

    /** The heap in use, in bytes. */
    long bytes() {
        return headBytes + valueBytes + (long) HeadBucket.SLOT_BYTES * slots.length;
    }
}
