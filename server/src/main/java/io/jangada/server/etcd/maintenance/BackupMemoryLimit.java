package io.jangada.server.etcd.maintenance;

import io.jangada.kv.Store;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Limits the memory of a store on the heap together with an open snapshot of it. The snapshot keeps
 * what later compactions discard, which the quota no longer counts.
 *
 * @param store supplies the current store, which is replaced when the member restores a snapshot
 * @param bytesMax in the units of the quota
 */
record BackupMemoryLimit(Supplier<Store> store, long bytesMax) {
    /** Half of the heap. The quota is at most 40% of it. */
    static BackupMemoryLimit ofHeap(Supplier<Store> store) {
        return new BackupMemoryLimit(store, Runtime.getRuntime().maxMemory() / 2);
    }

    /** Returns a check of whether a snapshot that is taken now has come to exceed the limit. */
    BooleanSupplier track() {
        SnapshotRetention retention = new SnapshotRetention(store);
        return () -> {
            long retained = retention.bytes();
            Store current = store.get();
            // A store that is too large by itself must still be able to leave through a backup.
            return retained > 0 && (current.isOnDisk() ? 0 : current.bytes()) + retained > bytesMax;
        };
    }
}
