package io.jangada.server.etcd.state;

import io.jangada.database.DatabaseResultCodec;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.kv.Result;
import io.jangada.kv.store.ResultBudget;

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
     * A result may always have this many keys, and {@link ResultBudgets#INLINE_BYTES_MAX}, however
     * little memory is free. Every member therefore builds a result that a session caches.
     */
    public static final long GUARANTEED_KEYS = DatabaseResultCodec.PAIRS_MAX;

    /** A batch ends when its results take this much of the heap. */
    public static final long BATCH_BYTES = 2 << 20;

    private final LongSupplier freeBytes;
    private long batchBytes;

    /**
     * @param freeBytes supplies the heap that the results of a batch may take now
     */
    public WriteBudgets(LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
    }

    public static WriteBudgets of(MemoryAccount memory) {
        long bytesMax = ResultBudgets.oneResponseBytesMax(memory.totalBytes());
        // A result may overdraw the account, so that a short lack does not cost a response.
        return new WriteBudgets(
                () -> Math.min(bytesMax, memory.freeBytes(MemoryKind.RESPONSES) + bytesMax / 16));
    }

    public ResultBudget next() {
        return ResultBudgets.forWrite(freeBytes.getAsLong() - batchBytes);
    }

    /** Counts {@code result} until the batch ends. */
    public void retain(Result result) {
        batchBytes += ResultMemory.heapBytes(result);
    }

    public boolean isBatchFull() {
        return batchBytes >= BATCH_BYTES;
    }

    public void endBatch() {
        batchBytes = 0;
    }
}
