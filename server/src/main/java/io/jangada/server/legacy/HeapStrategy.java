package io.jangada.server.legacy;

import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.streaming.MessageLayout;
import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.kv.Store;
import io.jangada.server.etcd.state.BackupPolicy;
import io.jangada.server.etcd.state.ResultMemory;
import io.jangada.server.etcd.state.ResultSizeLimits;
import io.jangada.server.etcd.state.StoreStrategy;
import io.jangada.server.etcd.state.WriteBudgets;

import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Serves a store on the heap: results share its objects, and keep them even after a compaction. */
public final class HeapStrategy implements StoreStrategy {
    /** A pair of a store in memory is the store's own object, or a copy without the value. */
    private static final long SHARED_PAIR_BYTES = 8;

    /** How much of the store the results in flight may refer to; one range can return all of it. */
    private final long referencedBytesMax;

    private final LongSupplier largestHeapBytes;

    /**
     * @param largestHeapBytes supplies the heap that the process has or can restart with
     */
    public HeapStrategy(long heapBytes, LongSupplier largestHeapBytes) {
        this.referencedBytesMax = LegacyHeap.quotaFor(heapBytes);
        this.largestHeapBytes = largestHeapBytes;
    }

    @Override
    public ResultBudget readBudget(long sortedKeysMax) {
        return new ResultBudget(referencedBytesMax, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    @Override
    public OptionalLong readBytesMax() {
        return OptionalLong.of(referencedBytesMax);
    }

    @Override
    public ResultBudget writeBudget(long freeBytes) {
        long keys = Math.max(WriteBudgets.GUARANTEED_KEYS, freeBytes / SHARED_PAIR_BYTES);
        return new ResultBudget(referencedBytesMax, keys, WriteBudgets.SCANNED_KEYS_MAX);
    }

    @Override
    public long pairBytes(Result result, int pairs) {
        return SHARED_PAIR_BYTES * pairs;
    }

    @Override
    public long heldBytes(Result result, MemoryAccount account) {
        // Pairs count at a rate at which referencedBytesMax fills the memory for responses.
        double rate = (double) account.bytesMax(MemoryKind.RESPONSES) / referencedBytesMax;
        return Math.min(
                ResultMemory.heapBytes(result, this) + (long) (ResultBudget.bytesOf(result) * rate),
                ResultSizeLimits.oneResponseBytesMax(account.totalBytes()));
    }

    @Override
    public long sharedBytes(MessageLayout layout) {
        return HeapCost.ofArray(layout.elementBytesMax());
    }

    @Override
    public boolean reloadsValues() {
        return false;
    }

    @Override
    public boolean readsMayBlock() {
        return false;
    }

    @Override
    public long leaseBytes() {
        return 0; // The quota covers them.
    }

    @Override
    public long quotaBytesMax() {
        return LegacyHeap.quotaFor(largestHeapBytes.getAsLong());
    }

    @Override
    public BackupPolicy backupPolicy(Supplier<Store> stores, Path dataDir, Path storeDir) {
        // The quota is at most 40% of the heap.
        long bytesMax = Runtime.getRuntime().maxMemory() / 2;
        return new BackupMemoryLimit(stores, bytesMax, new BackupSpool(dataDir));
    }
}
