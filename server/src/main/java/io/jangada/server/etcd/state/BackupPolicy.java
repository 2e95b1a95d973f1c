package io.jangada.server.etcd.state;

import java.util.function.BooleanSupplier;

/** How long a backup may keep its snapshot of the store open. */
public interface BackupPolicy {
    /** Returns a check of whether a snapshot that is taken now has come to keep too much. */
    BooleanSupplier track();

    /** The error that the client receives when its backup exceeds the limit. */
    EtcdError error();

    /** What the log says then. */
    String reason();

    /** Whether the backup is written to a file first, which releases the snapshot early. */
    boolean spools();
}
