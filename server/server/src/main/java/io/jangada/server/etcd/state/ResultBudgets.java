package io.jangada.server.etcd.state;

import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.store.ResultBudget;

/** The budgets within which results are built. Large results stay on disk until they are sent. */
public final class ResultBudgets {
    private ResultBudgets() {}

    /** The budget of a read that has the memory to sort this many keys. */
    public static ResultBudget forRead(long sortedKeysMax) {
        return streaming(Long.MAX_VALUE).limitSortedKeys(sortedKeysMax);
    }

    /** The budget of a write whose result may take this much heap. */
    static ResultBudget forWrite(long freeBytes) {
        long keys =
                Math.max(
                        WriteBudgets.GUARANTEED_KEYS,
                        freeBytes / ResultSizeLimits.SORT_BYTES_PER_KEY);
        return streaming(WriteBudgets.SCANNED_KEYS_MAX)
                .rescanAbove(Math.min(keys, ResultSizeLimits.UNRESERVED_KEYS))
                .limitSortedKeys(keys)
                .sortInPasses()
                .exemptIndexedKeys()
                .exceedOnCorruption();
    }

    private static ResultBudget streaming(long scannedMax) {
        return new ResultBudget(Long.MAX_VALUE, Long.MAX_VALUE, scannedMax)
                .streamAbove(ResultSizeLimits.INLINE_BYTES_MAX)
                .rescanAbove(ResultSizeLimits.UNRESERVED_KEYS)
                .limitPayload(StreamedMessage.BYTES_MAX);
    }
}
