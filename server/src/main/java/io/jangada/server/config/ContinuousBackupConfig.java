package io.jangada.server.config;

import io.jangada.backup.archive.BackupTargets;
import io.jangada.backup.archive.BackupUploader;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;

/**
 * The settings of the continuous backup.
 *
 * @param target a directory, or {@code s3://BUCKET/PREFIX}
 * @param spoolBytesMax the disk space for changes that may have to be uploaded
 */
public record ContinuousBackupConfig(
        String target, BackupUploader.Schedule schedule, long spoolBytesMax) {

    /** Returns null if no target is set. */
    static @Nullable ContinuousBackupConfig of(Flags flags, Path dataDir, List<String> warnings)
            throws StartupException {
        ContinuousBackupConfig config =
                new ContinuousBackupConfig(
                        flags.text(ServerFlags.BACKUP_TO),
                        new BackupUploader.Schedule(
                                flags.get(ServerFlags.BACKUP_FULL_INTERVAL, warnings),
                                flags.get(ServerFlags.BACKUP_RETENTION, warnings)),
                        flags.get(ServerFlags.BACKUP_SPOOL_BYTES, warnings));
        if (config.target.isEmpty()) {
            return null;
        }
        try {
            BackupTargets.open(config.target, dataDir).close();
        } catch (IllegalArgumentException malformed) {
            throw new StartupException(ServerFlags.BACKUP_TO + ": " + malformed.getMessage());
        }
        return config;
    }
}
