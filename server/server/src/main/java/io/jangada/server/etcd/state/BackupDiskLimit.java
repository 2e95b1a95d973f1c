package io.jangada.server.etcd.state;

import io.jangada.kv.store.Store;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the disk space that an open snapshot keeps in the storage engine: what later compactions
 * discard, and a store that was replaced. That may reach the store's own size, and half of the
 * space that would otherwise be free.
 *
 * @param store supplies the current store, which is replaced when the member restores a snapshot
 * @param freeBytes supplies the free space of the engine's disk
 * @param smallStoreBytes what the snapshot of a smaller store may keep, in the units of the quota
 */
public record BackupDiskLimit(Supplier<Store> store, LongSupplier freeBytes, long smallStoreBytes) {
    /** What the log says of a backup that has exceeded the limit. */
    public static final String REASON = "it kept too much compacted history on disk";

    public static BackupDiskLimit standard(Supplier<Store> store, Path storeDir) {
        return new BackupDiskLimit(store, storeDir.toFile()::getUsableSpace, 1L << 30);
    }

    /** Returns a check of whether a snapshot that is taken now has come to keep too much. */
    @SuppressWarnings("ReferenceEquality")
    public BooleanSupplier track() {
        Store pinned = store.get();
        long compactedBefore = pinned.compactedBytes();
        long bytesMax = Math.max(smallStoreBytes, pinned.bytes());
        return () -> {
            long compacted = pinned.compactedBytes() - compactedBefore;
            long retained = store.get() == pinned ? compacted : compacted + pinned.bytes();
            // A backup that keeps nothing goes on even if the disk is full.
            return retained > bytesMax || (retained > 0 && retained > freeBytes.getAsLong());
        };
    }
}
