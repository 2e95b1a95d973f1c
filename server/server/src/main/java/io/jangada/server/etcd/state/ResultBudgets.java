package io.jangada.server.etcd.state;

import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.store.ResultBudget;

/** The budgets within which results are built. Large results stay on disk until they are sent. */
public final class ResultBudgets {
    /**
     * A larger result, as {@code StoredPairs.bytesOf} counts it, stays on disk and is streamed.
     * Every result that a session caches is smaller.
     */
    public static final long INLINE_BYTES_MAX = 256 << 10;

    /**
     * A scan may collect this many keys without waiting for memory: few scans run at a time. A
     * larger result in key order keeps none, and is scanned again while it is sent.
     */
    public static final long UNRESERVED_KEYS = 1 << 15;

    /** The heap for each pair of a result while it is sorted. */
    public static final long SORT_BYTES_PER_KEY = 32;

    private ResultBudgets() {}

    /** Returns the part of the memory account that one response may take. */
    public static long oneResponseBytesMax(long accountBytes) {
        return accountBytes / 2;
    }

    /** The budget of a read that has the memory to sort this many keys. */
    public static ResultBudget forRead(long sortedKeysMax) {
        return streaming(Long.MAX_VALUE).limitSortedKeys(sortedKeysMax);
    }

    /** The budget of a write whose result may take this much heap. */
    static ResultBudget forWrite(long freeBytes) {
        long keys = Math.max(WriteBudgets.GUARANTEED_KEYS, freeBytes / SORT_BYTES_PER_KEY);
        return streaming(WriteBudgets.SCANNED_KEYS_MAX)
                .rescanAbove(Math.min(keys, UNRESERVED_KEYS))
                .limitSortedKeys(keys)
                .sortInPasses()
                .exceedOnCorruption();
    }

    private static ResultBudget streaming(long scannedMax) {
        return new ResultBudget(Long.MAX_VALUE, scannedMax)
                .streamAbove(INLINE_BYTES_MAX)
                .rescanAbove(UNRESERVED_KEYS)
                .limitPayload(StreamedMessage.BYTES_MAX);
    }
}
