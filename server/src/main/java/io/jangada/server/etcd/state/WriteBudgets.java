package io.jangada.server.etcd.state;

import io.jangada.database.DatabaseResultCodec;
import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.server.memory.MemoryBudget;

import java.util.function.LongSupplier;

/**
 * Limits the memory of the result of each write, by giving it a budget. The results of one batch of
 * commands stay in memory until the batch ends, so large ones end it early. Owned by the apply
 * thread.
 */
public final class WriteBudgets {
    /** The keys that the ranges of one write may visit while all other writes wait. */
    public static final long SCANNED_KEYS_MAX = 1 << 24;

    /**
     * A result may always have this many keys, and {@link ResultSizeLimits#INLINE_BYTES_MAX},
     * however little memory is free. Every member therefore builds a result that a session caches.
     */
    public static final long GUARANTEED_KEYS = DatabaseResultCodec.PAIRS_MAX;

    /** A batch ends when its results take this much of the heap. */
    public static final long BATCH_BYTES = 2 << 20;

    /** A pair of a store in memory is one reference, in a list that grows. */
    private static final long SHARED_BYTES_PER_KEY = 8;

    private final long referencedBytesMax;
    private volatile LongSupplier freeBytes;
    private long batchBytes;

    /**
     * @param referencedBytesMax the largest result from a store in memory
     * @param freeBytes supplies the heap that responses may take now
     */
    public WriteBudgets(long referencedBytesMax, LongSupplier freeBytes) {
        this.referencedBytesMax = referencedBytesMax;
        this.freeBytes = freeBytes;
    }

    static WriteBudgets ofBudget() {
        MemoryBudget budget = MemoryBudget.current();
        long all = ResultSizeLimits.oneResponseBytesMax(budget.accountBytes());
        return new WriteBudgets(ResultSizeLimits.referencedBytesMax(budget), () -> all);
    }

    /** Sets the source of the free memory, once the member serves clients. Any thread. */
    public void setFreeBytes(LongSupplier source) {
        long all = ResultSizeLimits.oneResponseBytesMax(MemoryBudget.current().accountBytes());
        // A result may overdraw the account by this much, so a short lack does not cost a response.
        long overdraft = all / 16;
        freeBytes = () -> Math.min(all, source.getAsLong() + overdraft);
    }

    public ResultBudget next(boolean onDisk) {
        long free = freeBytes.getAsLong() - batchBytes;
        if (!onDisk) {
            long keys = Math.max(GUARANTEED_KEYS, free / SHARED_BYTES_PER_KEY);
            return new ResultBudget(referencedBytesMax, keys, SCANNED_KEYS_MAX);
        }
        long keys = Math.max(GUARANTEED_KEYS, free / ResultSizeLimits.SORT_BYTES_PER_KEY);
        return ResultSizeLimits.onDisk(SCANNED_KEYS_MAX)
                .rescanAbove(Math.min(keys, ResultSizeLimits.UNRESERVED_KEYS))
                .limitSortedKeys(keys)
                .sortInPasses()
                .exceedOnCorruption();
    }

    /** Counts {@code result} until the batch ends. */
    public void retain(Result result, boolean onDisk) {
        batchBytes += ResultMemory.heapBytes(result, onDisk);
    }

    public boolean isBatchFull() {
        return batchBytes >= BATCH_BYTES;
    }

    public void endBatch() {
        batchBytes = 0;
    }
}
