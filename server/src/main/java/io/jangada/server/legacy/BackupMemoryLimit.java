package io.jangada.server.legacy;

import io.jangada.kv.Store;
import io.jangada.server.etcd.state.BackupPolicy;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.SnapshotRetention;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Limits the memory of a store on the heap together with an open snapshot of it. The snapshot keeps
 * what later compactions discard, which the quota no longer counts.
 *
 * @param store supplies the current store, which is replaced when the member restores a snapshot
 * @param bytesMax in the units of the quota
 */
public record BackupMemoryLimit(Supplier<Store> store, long bytesMax) implements BackupPolicy {
    /** Half of the heap. The quota is at most 40% of it. */
    static BackupMemoryLimit ofHeap(Supplier<Store> store) {
        return new BackupMemoryLimit(store, Runtime.getRuntime().maxMemory() / 2);
    }

    @Override
    public BooleanSupplier track() {
        SnapshotRetention retention = new SnapshotRetention(store);
        return () -> {
            long retained = retention.bytes();
            Store current = store.get();
            // A store that is too large by itself must still be able to leave through a backup.
            return retained > 0 && (current.isOnDisk() ? 0 : current.bytes()) + retained > bytesMax;
        };
    }

    @Override
    public EtcdError error() {
        return EtcdError.SNAPSHOT_OUT_OF_MEMORY;
    }

    @Override
    public String reason() {
        return "it kept too much compacted history in memory";
    }

    @Override
    public boolean spools() {
        return true;
    }
}
