package io.jangada.node.internal.wal;

import io.jangada.node.internal.budget.IdlePolicy;
import io.jangada.node.internal.budget.MemberBudget;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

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

    /** Entry i is in slot {@code i - base}, so that a batch comes and goes in one array copy. */
    private Payload[] payloads = new Payload[SLOTS_MIN];

    private long[] writes = new long[SLOTS_MIN];
    private long base;
    private long first;
    private long last;

    /** Any thread may read it. */
    private volatile long bytes;

    public WalEntryCache(long bytesMax, long last) {
        this.bytesMax = bytesMax;
        this.entriesMax = Math.max(ENTRIES_MIN, bytesMax / ENTRY_OVERHEAD_BYTES);
        this.base = last + 1;
        this.first = base;
        this.last = last;
    }

    /** Call it before the first append. */
    public void setBudget(MemberBudget budget) {
        this.budget = budget;
    }

    /** The total size of the cached payloads. */
    public long bytes() {
        return bytes;
    }

    /** Adds entries, replacing any cached ones from their first index on. */
    public void append(long write, Entries entries, Payload[] added, long persistedWrite) {
        if (entries.first() <= last) {
            truncateFrom(entries.first());
        }
        if (slot(last) + added.length >= payloads.length) {
            makeRoom(added.length);
        }
        int slot = slot(last + 1);
        System.arraycopy(added, 0, payloads, slot, added.length);
        Arrays.fill(writes, slot, slot + added.length, write);
        last += added.length;
        releasesSinceAppend = 0;
        evict(bytes + entries.sizes().total(), bytesMax, last, persistedWrite);
    }

    /** Empties the cache; the log continues after {@code index}. */
    public void reset(long index) {
        payloads = new Payload[SLOTS_MIN];
        writes = new long[SLOTS_MIN];
        base = index + 1;
        first = base;
        last = index;
        bytes = 0;
        budget.cached.release(chargedBytes);
        chargedBytes = 0;
    }

    private void truncateFrom(long index) {
        long heldBytes = bytes;
        for (; last >= Math.max(index, first); last--) {
            heldBytes -= payloads[slot(last)].size();
            payloads[slot(last)] = Payload.NO_OP;
        }
        bytes = heldBytes;
        first = Math.min(first, index);
        base = Math.min(base, first);
        last = index - 1;
    }

    /**
     * Drops durable entries up to {@code upTo} while the cache holds more than {@code keptBytes} or
     * exceeds its share, and then publishes its size.
     */
    private void evict(long heldBytes, long keptBytes, long upTo, long persistedWrite) {
        long roomBytes = budget.cached.roomBytes();
        long left = heldBytes;
        long heapBytes = left + (last - first + 1) * ENTRY_OVERHEAD_BYTES;
        for (int slot = slot(first);
                first <= upTo
                        && writes[slot] <= persistedWrite
                        && (left > keptBytes
                                || heapBytes - chargedBytes > roomBytes
                                || last - first >= entriesMax);
                slot++, first++) {
            left -= payloads[slot].size();
            heapBytes -= payloads[slot].size() + ENTRY_OVERHEAD_BYTES;
            payloads[slot] = Payload.NO_OP;
        }
        bytes = left;
        budget.cached.charge(heapBytes - chargedBytes);
        chargedBytes = heapBytes;
    }

    /**
     * Drops the durable entries up to {@code index}, as far as the {@link IdlePolicy} allows. The
     * driver calls it at each tick.
     */
    public void release(long index, long persistedWrite) {
        boolean idle = ++releasesSinceAppend >= budget.idle.cacheIdleTicks();
        long upTo = idle || budget.cached.mustRelease() ? last : Math.min(index, last);
        evict(bytes, budget.idle.cacheTailBytes(), upTo, persistedWrite);
        if (idle && first > last && payloads.length > SLOTS_MIN) {
            reset(last);
        }
    }

    public @Nullable List<Payload> range(long from, long to) {
        if (from < first || to > last || from > to) {
            return null;
        }
        return Arrays.asList(Arrays.copyOfRange(payloads, slot(from), slot(to + 1)));
    }

    private int slot(long index) {
        return (int) (index - base);
    }

    /** Moves the entries to the first slots, of larger arrays if few would be left free. */
    private void makeRoom(int count) {
        int from = slot(first);
        int held = (int) (last - first + 1);
        int needed = held + count;
        if (needed + needed / 2 > payloads.length) {
            payloads = Arrays.copyOfRange(payloads, from, from + 2 * needed);
            writes = Arrays.copyOfRange(writes, from, from + 2 * needed);
        } else {
            System.arraycopy(payloads, from, payloads, 0, held);
            System.arraycopy(writes, from, writes, 0, held);
            Arrays.fill(payloads, held, payloads.length, Payload.NO_OP);
        }
        base = first;
    }
}
