package io.jangada.server.etcd.state;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.streaming.MessageLayout;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.kv.Store;

import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Serves a store on disk: results are copies, and large ones stay there until they are sent. */
public enum DiskStrategy implements StoreStrategy {
    INSTANCE;

    @Override
    public ResultBudget readBudget(long sortedKeysMax) {
        return streaming(Long.MAX_VALUE).limitSortedKeys(sortedKeysMax);
    }

    @Override
    public OptionalLong readBytesMax() {
        return OptionalLong.empty();
    }

    @Override
    public ResultBudget writeBudget(long freeBytes) {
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

    @Override
    public long pairBytes(Result result, int pairs) {
        return ResultBudget.bytesOf(result);
    }

    @Override
    public long heldBytes(Result result, MemoryAccount account) {
        return ResultMemory.heapBytes(result, this);
    }

    @Override
    public long sharedBytes(MessageLayout layout) {
        return 0;
    }

    @Override
    public boolean reloadsValues() {
        return true;
    }

    @Override
    public boolean readsMayBlock() {
        return true;
    }

    @Override
    public long leaseBytes() {
        return StateCosts.LEASE_BYTES;
    }

    @Override
    public long quotaBytesMax() {
        return ClusterQuota.NONE;
    }

    @Override
    public BackupPolicy backupPolicy(Supplier<Store> stores, Path dataDir, Path storeDir) {
        return BackupDiskLimit.standard(stores, storeDir.toFile()::getUsableSpace);
    }

    private static ResultBudget streaming(long scannedMax) {
        return new ResultBudget(Long.MAX_VALUE, Long.MAX_VALUE, scannedMax)
                .streamAbove(ResultSizeLimits.INLINE_BYTES_MAX)
                .rescanAbove(ResultSizeLimits.UNRESERVED_KEYS)
                .limitPayload(StreamedMessage.BYTES_MAX);
    }
}
