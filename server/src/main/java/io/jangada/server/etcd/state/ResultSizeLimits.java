package io.jangada.server.etcd.state;

import io.jangada.kv.ResultBudget;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.server.streaming.StreamedMessage;

/** Derives the limits for key-value results from this member's memory. */
public final class ResultSizeLimits {
    /**
     * A larger result, as {@link ResultBudget#bytesOf} counts it, stays on disk and is streamed.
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

    /** The share of the heap that a store in memory may take; one range can return all of it. */
    private static final double STORE_HEAP_SHARE = 0.4;

    private ResultSizeLimits() {}

    /** Returns a budget for a store on disk, which leaves a large result there. */
    public static ResultBudget onDisk(long scannedMax) {
        return new ResultBudget(Long.MAX_VALUE, Long.MAX_VALUE, scannedMax)
                .streamAbove(INLINE_BYTES_MAX)
                .rescanAbove(UNRESERVED_KEYS)
                .limitPayload(StreamedMessage.BYTES_MAX);
    }

    /** Returns the part of the memory account that one response may take. */
    public static long oneResponseBytesMax(long accountBytes) {
        return accountBytes / 2;
    }

    /**
     * Returns how much of a store in memory the results in flight may refer to. They keep it even
     * if it is compacted meanwhile.
     */
    public static long referencedBytesMax(MemoryBudget budget) {
        return (long) (budget.heapBytes() * STORE_HEAP_SHARE);
    }
}
