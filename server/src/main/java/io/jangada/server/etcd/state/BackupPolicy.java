package io.jangada.server.etcd.state;

import io.jangada.backup.BackupStream;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** How long a backup may keep its snapshot of the store open. */
public interface BackupPolicy {
    /** Returns a check of whether a snapshot that is taken now has come to keep too much. */
    BooleanSupplier track();

    /** The error that the client receives when its backup exceeds the limit. */
    EtcdError error();

    /** What the log says then. */
    String reason();

    /** Returns the stream to send, or null if the backup was aborted meanwhile. It may block. */
    default @Nullable BackupStream open(Supplier<BackupStream> fromSnapshot, Transfer transfer) {
        return fromSnapshot.get();
    }

    /** The backup that is being opened. */
    interface Transfer {
        /** Ends the backup if it must not go on, and returns whether it has ended. */
        boolean abortIfAbandoned();

        /** Releases the snapshot, and holds something else within {@code limit} until the end. */
        void holdInstead(BackupPolicy limit, Runnable release);

        void warn(String event, String reason);
    }
}
