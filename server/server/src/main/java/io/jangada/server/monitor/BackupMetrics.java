package io.jangada.server.monitor;

import io.jangada.backup.archive.upload.BackupStatus;
import io.jangada.server.metrics.PrometheusWriter;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.function.Supplier;

/**
 * The metrics of the continuous backup.
 *
 * @param statuses supplies null on a member without a target, which then has none
 */
public record BackupMetrics(Supplier<@Nullable BackupStatus> statuses) {
    public void write(PrometheusWriter out) {
        BackupStatus status = statuses.get();
        if (status == null) {
            return;
        }
        Instant full = status.lastFull();
        Instant verified = status.lastVerified();
        out.gauge(
                        "jangada_backup_uploading",
                        "Whether this member is the one that uploads the continuous backup.",
                        status.isUploading() ? 1 : 0)
                .gauge(
                        "jangada_backup_lag_seconds",
                        "The age of the oldest change that cannot be restored yet, on the uploading"
                                + " member.",
                        status.lag().toMillis() / 1e3)
                .gauge(
                        "jangada_backup_unsaved_entries",
                        "The applied log entries that cannot be restored yet, on the uploading"
                                + " member.",
                        status.unsavedEntries())
                .gauge(
                        "jangada_backup_failing",
                        "Whether this member's last attempt to use the backup target has failed.",
                        status.error() == null ? 0 : 1)
                .gauge(
                        "jangada_backup_last_full_timestamp_seconds",
                        "The time of the newest full backup, on the uploading member; otherwise 0.",
                        full == null ? 0 : full.getEpochSecond())
                .gauge(
                        "jangada_backup_last_verified_timestamp_seconds",
                        "When this member last read back all files that the newest moment needs; 0"
                                + " if it has not.",
                        verified == null ? 0 : verified.getEpochSecond())
                .counter(
                        "jangada_backup_damaged_files_total",
                        "Damaged files that this member has found in the backup target.",
                        status.damagedFiles())
                .counter(
                        "jangada_backup_failures_total",
                        "Failed attempts to use the backup target.",
                        status.failures())
                .counter(
                        "jangada_backup_gaps_total",
                        "How often changes were lost before their upload, and a full backup took"
                                + " their place.",
                        status.gaps());
    }
}
