package io.jangada.node.internal.wal;

import io.jangada.node.internal.budget.IdlePolicy;
import io.jangada.node.internal.budget.MemberBudget;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Caches the newest payloads in memory: all that are not yet durable, and older ones up to a byte
 * limit, until they are released. Owned by the Raft thread.
 */
public final class WalEntryCache {
    /** The objects and slots of one entry, which can be larger than its payload. */
    private static final int ENTRY_OVERHEAD_BYTES = 96;

    private static final int ENTRIES_MIN = 1 << 14;

    private static final int SLOTS_MIN = 16;

    private final long bytesMax;
    private MemberBudget budget = MemberBudget.UNSHARED;
    private long chargedBytes;
    private long releasesSinceAppend;

    /** Keeps the overhead within {@link #bytesMax} too. */
    private final long entriesMax;

    /** A ring buffer whose length is a power of two; entry i is in slot i modulo the length. */
    private Payload[] payloads = new Payload[SLOTS_MIN];

    private long[] writes = new long[SLOTS_MIN];
    private long first;
    private long last;

    /** Any thread may read it. */
    private final AtomicLong bytes = new AtomicLong();

    public WalEntryCache(long bytesMax, long last) {
        this.bytesMax = bytesMax;
        this.entriesMax = Math.max(ENTRIES_MIN, bytesMax / ENTRY_OVERHEAD_BYTES);
        this.first = last + 1;
        this.last = last;
    }

    /** Call it before the first append. */
    public void setBudget(MemberBudget budget) {
        this.budget = budget;
    }

    private long heapBytes() {
        return bytes() + (last - first + 1) * ENTRY_OVERHEAD_BYTES;
    }

    private void updateAccount() {
        budget.cached.charge(heapBytes() - chargedBytes);
        chargedBytes = heapBytes();
    }

    /** The total size of the cached payloads. */
    public long bytes() {
        return bytes.getOpaque();
    }

    /** Adds entries, replacing any cached ones from their first index on. */
    public void append(long write, Entries entries, List<Payload> added, long persistedWrite) {
        truncateFrom(entries.first());
        for (Payload payload : added) {
            last++;
            if (last - first >= payloads.length) {
                grow();
            }
            payloads[slot(last)] = payload;
            writes[slot(last)] = write;
            bytes.setOpaque(bytes() + payload.size());
        }
        releasesSinceAppend = 0;
        evict(persistedWrite);
        updateAccount();
    }

    /** Empties the cache; the log continues after {@code index}. */
    public void reset(long index) {
        payloads = new Payload[SLOTS_MIN];
        writes = new long[SLOTS_MIN];
        first = index + 1;
        last = index;
        bytes.setOpaque(0);
        updateAccount();
    }

    private void truncateFrom(long index) {
        while (last >= index && last >= first) {
            drop(last);
            last--;
        }
        if (last >= index) {
            last = index - 1;
            first = index;
        }
    }

    private void evict(long persistedWrite) {
        long roomBytes = budget.cached.roomBytes();
        while ((bytes() > bytesMax
                        || heapBytes() - chargedBytes > roomBytes
                        || last - first >= entriesMax)
                && first <= last
                && writes[slot(first)] <= persistedWrite) {
            drop(first);
            first++;
        }
    }

    /**
     * Drops the durable entries up to {@code index}, as far as the {@link IdlePolicy} allows. The
     * driver calls it at each tick.
     */
    public void release(long index, long persistedWrite) {
        boolean idle = ++releasesSinceAppend >= budget.idle.cacheIdleTicks();
        long upTo = idle || budget.cached.mustRelease() ? last : Math.min(index, last);
        while (first <= upTo
                && bytes() > budget.idle.cacheTailBytes()
                && writes[slot(first)] <= persistedWrite) {
            drop(first);
            first++;
        }
        if (idle && first > last && payloads.length > SLOTS_MIN) {
            reset(last);
        }
        updateAccount();
    }

    private void drop(long index) {
        bytes.setOpaque(bytes() - payloads[slot(index)].size());
        payloads[slot(index)] = Payload.NO_OP;
    }

    public @Nullable List<Payload> range(long from, long to) {
        if (from < first || to > last || from > to) {
            return null;
        }
        List<Payload> range = new ArrayList<>((int) (to - from + 1));
        for (long index = from; index <= to; index++) {
            range.add(payloads[slot(index)]);
        }
        return range;
    }

    private int slot(long index) {
        return (int) index & (payloads.length - 1);
    }

    private void grow() {
        Payload[] oldPayloads = payloads;
        long[] oldWrites = writes;
        payloads = new Payload[2 * oldPayloads.length];
        writes = new long[payloads.length];
        for (long index = first; index < last; index++) {
            int old = (int) index & (oldPayloads.length - 1);
            payloads[slot(index)] = oldPayloads[old];
            writes[slot(index)] = oldWrites[old];
        }
    }
}
