package io.jangada.server.etcd.state;

import io.jangada.database.DatabaseResultCodec;
import io.jangada.kv.ResultBudget;

/**
 * Limits the size of the result of each write, by giving it a budget. The results of one batch of
 * commands stay in memory until the batch ends, so they share a limit. Owned by the apply thread.
 */
public final class WriteBudgets {
    /** The keys that the ranges of one write may visit while all other writes wait. */
    public static final long SCANNED_KEYS_MAX = 1 << 24;

    /**
     * A result may always have this many keys, whatever the results before it took. Every member
     * therefore builds a result that a session caches.
     */
    public static final long GUARANTEED_KEYS = DatabaseResultCodec.PAIRS_MAX;

    /** A key in a result is one reference, so a batch's results take at most 1/32 of the heap. */
    private static final long HEAP_BYTES_PER_KEY = 256;

    private final long resultBytesMax;
    private final long batchKeysMax;
    private long batchKeys;

    public WriteBudgets(long resultBytesMax, long batchKeysMax) {
        this.resultBytesMax = resultBytesMax;
        this.batchKeysMax = batchKeysMax;
    }

    static WriteBudgets ofHeap() {
        return new WriteBudgets(
                ResultSizeLimits.resultBytesMax(ResultSizeLimits.totalBytesMax()),
                Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_KEY);
    }

    public ResultBudget next() {
        return new ResultBudget(
                resultBytesMax,
                Math.max(GUARANTEED_KEYS, batchKeysMax - batchKeys),
                SCANNED_KEYS_MAX);
    }

    /** Counts the result that was built within {@code budget} until the batch ends. */
    public void retain(ResultBudget budget) {
        batchKeys += budget.keys();
    }

    public void endBatch() {
        batchKeys = 0;
    }
}
