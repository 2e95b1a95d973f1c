package io.jangada.server.etcd.maintenance;

import io.jangada.server.backup.BackupFormat;

import java.nio.file.Path;

/**
 * How a member makes backups.
 *
 * @param format the format for a call that asks for none
 * @param spoolDirectory the data directory, where a backup of a store on the heap is kept while its
 *     client reads it
 */
public record BackupSettings(BackupFormat format, Path spoolDirectory) {
    /** The free space for the storage engine, whose directory may be a mount point of its own. */
    long freeStoreBytes() {
        return spoolDirectory.resolve("store").toFile().getUsableSpace();
    }
}
