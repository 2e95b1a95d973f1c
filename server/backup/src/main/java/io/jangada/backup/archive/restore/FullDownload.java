package io.jangada.backup.archive.restore;

import io.jangada.backup.BackupFile;
import io.jangada.backup.InvalidBackupException;
import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.Timeline;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/** Copies a full backup before it is read, which tells a damaged file from a failed transfer. */
final class FullDownload {
    private static final int BUFFER_BYTES = 64 << 10;

    private FullDownload() {}

    /**
     * Copies the backup to the scratch file, and verifies it.
     *
     * @throws DamagedFileException if it is corrupt, or not the one that its name says
     */
    static BackupFile fetch(Timeline timeline, FullBackup full, Downloads downloads)
            throws IOException {
        Path file = downloads.scratchFile();
        LongConsumer progress = downloads.progressOf("fetching", full);
        try (InputStream in = timeline.read(full.path());
                OutputStream out = Files.newOutputStream(file)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long bytes = 0;
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, count);
                bytes += count;
                progress.accept(bytes);
            }
        }
        BackupFile backup;
        try {
            backup =
                    BackupFile.read(
                            file, /* verifyHash= */ true, downloads.progressOf("checking", full));
        } catch (InvalidBackupException invalid) {
            throw new DamagedFileException(invalid.defect());
        }
        full.requireHeader(timeline, backup.header());
        return backup;
    }
}
