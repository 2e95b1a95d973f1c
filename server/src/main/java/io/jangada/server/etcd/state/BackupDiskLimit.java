package io.jangada.server.etcd.state;

import io.jangada.kv.Store;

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
public record BackupDiskLimit(Supplier<Store> store, LongSupplier freeBytes, long smallStoreBytes)
        implements BackupPolicy {
    static BackupDiskLimit standard(Supplier<Store> store, LongSupplier freeBytes) {
        return new BackupDiskLimit(store, freeBytes, 1L << 30);
    }

    @Override
    public BooleanSupplier track() {
        SnapshotRetention retention = new SnapshotRetention(store);
        long bytesMax = Math.max(smallStoreBytes, store.get().bytes());
        return () -> {
            long retained = retention.bytes();
            // A backup that keeps nothing goes on even if the disk is full.
            return retained > bytesMax || (retained > 0 && retained > freeBytes.getAsLong());
        };
    }

    @Override
    public EtcdError error() {
        return EtcdError.SNAPSHOT_KEEPS_DISK;
    }

    @Override
    public String reason() {
        return "it kept too much compacted history on disk";
    }
}
