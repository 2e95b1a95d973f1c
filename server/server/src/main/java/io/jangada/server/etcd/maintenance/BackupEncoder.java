package io.jangada.server.etcd.maintenance;

import io.grpc.Status;
import io.jangada.backup.BackupFormat;
import io.jangada.backup.BackupStream;
import io.jangada.backup.StoreBackupHeader;
import io.jangada.backup.bbolt.BboltWriter;
import io.jangada.backup.etcdfile.EtcdSnapshotWriter;
import io.jangada.database.Database;
import io.jangada.database.ForkRequest;
import io.jangada.database.StoreImage;
import io.jangada.node.Seed;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ReportedVersions;

import java.util.function.BooleanSupplier;

/**
 * Encodes snapshots of one member's store as backup files.
 *
 * @param reportsNoSpace whether the member reports the NOSPACE alarm. The store's own flag outlasts
 *     a restart with a larger quota, until the next write.
 * @param stateBytesMax the largest snapshot that a restore takes
 */
public record BackupEncoder(
        long clusterId, long memberId, BooleanSupplier reportsNoSpace, long stateBytesMax) {

    /**
     * A backup that can be read while its snapshot is open.
     *
     * @param format never {@link BackupFormat#AUTO}
     */
    public record EncodedBackup(BackupFormat format, BackupStream stream) {}

    public static BackupEncoder of(Replica replica) {
        return new BackupEncoder(
                replica.clusterId(), replica.self().value(), replica::isFull, Seed.STATE_BYTES_MAX);
    }

    /**
     * Walks the snapshot once to measure the file, because both formats begin with its size.
     *
     * @param index the last log entry that the snapshot covers
     * @param onProgress runs often meanwhile, and may throw to give up
     * @throws io.grpc.StatusRuntimeException if the chosen format cannot hold the store, or a
     *     restore would refuse it
     */
    public EncodedBackup encode(
            BackupFormat choice, long index, StoreImage snapshot, Runnable onProgress) {
        if (choice != BackupFormat.JANGADA && EtcdSnapshotWriter.canHold(snapshot.auth())) {
            return new EncodedBackup(BackupFormat.ETCD, etcd(snapshot, onProgress));
        }
        if (choice == BackupFormat.ETCD) {
            throw EtcdError.SNAPSHOT_NAME_TOO_LONG.exception();
        }
        return new EncodedBackup(BackupFormat.JANGADA, jangada(index, snapshot, onProgress));
    }

    private BackupStream etcd(StoreImage snapshot, Runnable onProgress) {
        boolean alarm = snapshot.contents().header().full() && reportsNoSpace.getAsBoolean();
        BboltWriter database =
                EtcdSnapshotWriter.database(
                        snapshot.contents(), snapshot.auth(), alarm ? memberId : 0, onProgress);
        if (database.bytes()
                > stateBytesMax / 2) { // A snapshot is never twice as large as this file.
            measure(snapshot.reopenForMeasuring(), onProgress);
        }
        return new BackupStream(database.iterator(), database.bytes());
    }

    private long measure(StoreImage measured, Runnable onProgress) {
        long bytes = 0;
        for (Bytes piece = measured.next(); piece != null; piece = measured.next()) {
            bytes += piece.size();
            onProgress.run();
        }
        if (bytes > stateBytesMax) {
            throw Status.FAILED_PRECONDITION
                    .withDescription(
                            "jangada: no backup was taken: the store has %d bytes, but a restore takes at most %d; compact it, or delete keys"
                                    .formatted(bytes, stateBytesMax))
                    .asRuntimeException();
        }
        return bytes;
    }

    private BackupStream jangada(long index, StoreImage snapshot, Runnable onProgress) {
        StoreImage measured = snapshot.reopenForMeasuring();
        long bytes = measure(measured, onProgress);
        // The lowest version that reads the store, so that the last release can restore it too.
        int version =
                snapshot.histories().current() != null
                        ? ForkRequest.CLUSTER_VERSION
                        : Database.WRITE_ORDER_CLUSTER_VERSION;
        StoreBackupHeader header =
                new StoreBackupHeader(
                        clusterId,
                        snapshot.revision(),
                        snapshot.compactRevision(),
                        measured.keys(),
                        bytes,
                        index,
                        ReportedVersions.STORAGE,
                        version);
        return header.stream(snapshot.reopen());
    }
}
