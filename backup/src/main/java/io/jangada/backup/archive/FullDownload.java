package io.jangada.backup.archive;

import io.jangada.backup.BackupFile;
import io.jangada.backup.InvalidBackupException;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Copies a full backup before it is read, which tells a damaged file from a failed transfer. */
final class FullDownload {
    private FullDownload() {}

    /**
     * Copies the backup to {@code file}, and verifies it.
     *
     * @throws DamagedFileException if it is corrupt, or not the one that its name says
     */
    static BackupFile fetch(Timeline timeline, FullBackup full, Path file) throws IOException {
        try (InputStream in = timeline.target().read(timeline.prefix() + full.path())) {
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        }
        BackupFile backup;
        try {
            backup = BackupFile.read(file, /* verifyHash= */ true, _ -> {});
        } catch (InvalidBackupException invalid) {
            throw new DamagedFileException(invalid.defect());
        } catch (IOException unreadable) {
            throw new DamagedFileException(String.valueOf(unreadable.getMessage()));
        }
        if (backup.header().clusterId() != timeline.clusterId()
                || backup.header().index() != full.moment().index()
                || backup.revision() != full.moment().revision()) {
            throw new DamagedFileException(
                    "its header names another cluster or position than its path");
        }
        return backup;
    }
}
