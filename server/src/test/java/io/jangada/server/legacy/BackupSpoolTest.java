package io.jangada.server.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.BackupStream;
import io.jangada.backup.HashingStream;
import io.jangada.server.legacy.BackupSpool.SpooledBackup;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** The spool's checks for space and its clean-up. */
final class BackupSpoolTest {
    private static final int BYTES = 100_000;

    @TempDir private Path folder;

    private static BackupStream zeros(int bytes) {
        return new HashingStream(List.of(ByteBuffer.allocate(bytes)).iterator(), bytes);
    }

    @Test
    void needsRoomForItselfASnapshotAndTheLog() throws Exception {
        long needed = 2L * BYTES + BackupSpool.LOG_RESERVE_BYTES;
        BackupStream source = zeros(BYTES);
        assertThatThrownBy(
                        () -> new BackupSpool(folder, () -> needed - 1).write(source, () -> false))
                .isInstanceOf(IOException.class)
                .hasMessage(
                        "%s has %d bytes free, and spooling needs %d", folder, needed - 1, needed);
        try (SpooledBackup spooled =
                new BackupSpool(folder, () -> needed).write(source, () -> false)) {
            assertThat(Objects.requireNonNull(spooled).remainingBytes()).isEqualTo(BYTES);
        }
    }

    @Test
    void stopsWhenOthersTakeTheSpaceMeanwhile() {
        AtomicInteger checks = new AtomicInteger();
        BackupSpool spool =
                new BackupSpool(folder, () -> checks.getAndIncrement() == 0 ? Long.MAX_VALUE : 0);
        BackupStream source = zeros(BackupSpool.STEP_BYTES + BYTES);
        assertThatThrownBy(() -> spool.write(source, () -> false))
                .hasMessageContaining("has 0 bytes free");
        assertThat(source.remainingBytes()).isEqualTo(BYTES);
    }

    @Test
    void stopsWhenTheBackupIsAbandoned() throws Exception {
        BackupStream source = zeros(BYTES);
        assertThat(new BackupSpool(folder, () -> Long.MAX_VALUE).write(source, () -> true))
                .isNull();
        assertThat(source.remainingBytes()).isPositive();
    }

    @Test
    void removesTheFileThatACrashLeft() throws Exception {
        Files.createFile(folder.resolve(BackupSpool.FILE));
        try (SpooledBackup _ =
                new BackupSpool(folder, () -> Long.MAX_VALUE).write(zeros(BYTES), () -> false)) {
            assertThat(folder).isEmptyDirectory();
        }
    }
}
