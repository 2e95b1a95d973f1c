package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.archive.targets.BackupKeys;
import io.jangada.backup.archive.upload.BackupUploader.Schedule;
import io.jangada.server.datadir.ConfigLoader;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

final class ContinuousBackupConfigTest {
    private static ServerConfig load(String... flags) throws StartupException {
        return ConfigLoader.load(Flags.read(List.of(flags), Map.of()));
    }

    @Test
    void isOffUntilATargetIsSet() throws StartupException {
        assertThat(load().continuousBackup()).isNull();
        assertThat(
                        load(
                                        "--backup-to=/mnt/b",
                                        "--backup-retention=1.5d12h",
                                        "--backup-full-interval=90m",
                                        "--backup-spool-bytes=2000000")
                                .continuousBackup())
                .isEqualTo(
                        new ContinuousBackupConfig(
                                "/mnt/b",
                                "",
                                BackupKeys.NONE,
                                new Schedule(Duration.ofMinutes(90), Duration.ofDays(2)),
                                2_000_000));
    }

    @ParameterizedTest
    @CsvSource({
        "--backup-to=gs://bucket, neither a directory nor s3",
        "--backup-to=default.jangada/backup, inside the data directory",
        "--backup-key-file=absent, --backup-key-file: absent: no such file",
        "--backup-retention=7days, 12h or 7d",
        "--backup-retention=0s, backup-retention",
        "--backup-full-interval=-1h, backup-full-interval",
        "--backup-spool-bytes=1, backup-spool-bytes"
    })
    void refusesBadSettings(String flag, String cause) {
        String target = flag.startsWith("--backup-to") ? flag : "--backup-to=/mnt/b";
        assertThatThrownBy(() -> load(target, flag))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(cause);
    }
}
