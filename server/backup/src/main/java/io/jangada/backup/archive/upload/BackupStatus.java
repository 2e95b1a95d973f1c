package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.timeline.Moment;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;

/**
 * What one member knows about the continuous backup. Only the member that uploads knows its state.
 *
 * @param lag the age of the oldest change that cannot be restored yet; zero if there is none
 * @param unsavedEntries the applied log entries that cannot be restored yet
 * @param newest the newest moment that can be restored; null if none is known
 * @param lastFull the time of the newest full backup; null if none is known
 * @param error why the last attempt has failed, or why a follower could not continue the backup;
 *     null otherwise
 * @param failures the failed attempts, second writers and missing timelines since the start
 * @param gaps how often this member lacked the changes that the target needed next
 * @param lastVerified when this member last read back all that the newest moment needs; null if
 *     never
 * @param damagedFiles how many damaged files it has found
 */
public record BackupStatus(
        String target,
        boolean isUploading,
        Duration lag,
        long unsavedEntries,
        @Nullable Moment newest,
        @Nullable Instant lastFull,
        @Nullable String error,
        long failures,
        long gaps,
        @Nullable Instant lastVerified,
        long damagedFiles) {}
