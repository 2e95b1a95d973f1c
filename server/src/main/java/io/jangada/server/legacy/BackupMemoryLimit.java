package io.jangada.server.legacy;

import io.jangada.backup.BackupStream;
import io.jangada.kv.Store;
import io.jangada.server.etcd.state.BackupPolicy;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.SnapshotRetention;
import io.jangada.transport.internal.text.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Limits the memory of a store on the heap together with an open snapshot of it. The snapshot keeps
 * what later compactions discard, which the quota no longer counts.
 *
 * @param store supplies the current store, which is replaced when the member restores a snapshot
 * @param bytesMax in the units of the quota
 */
public record BackupMemoryLimit(Supplier<Store> store, long bytesMax, BackupSpool spool)
        implements BackupPolicy {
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

    /** Spools the backup, which releases the snapshot early, unless the disk has no room. */
    @Override
    public @Nullable BackupStream open(Supplier<BackupStream> fromSnapshot, Transfer transfer) {
        try {
            var spooled = spool.write(fromSnapshot.get(), transfer::abortIfAbandoned);
            if (spooled != null) {
                transfer.holdInstead(spooled, spooled::close);
            }
            return spooled;
        } catch (IOException failed) {
            if (transfer.abortIfAbandoned()) {
                return null;
            }
            transfer.warn("sends a backup from memory", ExceptionMessages.describe(failed));
            return fromSnapshot.get();
        }
    }
}
