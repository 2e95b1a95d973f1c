package io.jangada.server.console;

import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.upload.BackupStatus;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/**
 * A member's {@link BackupStatus}, as a part of its {@link MemberReport}. Times are since the
 * epoch, and null if the member knows none.
 *
 * @param target null, like {@code error}, in what a user other than root sees
 */
public record BackupReport(
        boolean uploading,
        boolean failing,
        long lagMillis,
        @Nullable Long newestRevision,
        @Nullable Long newestTimeMillis,
        @Nullable Long lastFullTimeMillis,
        @Nullable Long lastVerifiedTimeMillis,
        @Nullable String target,
        @Nullable String error) {
    private static final int TEXT_CHARACTERS_MAX = 500;

    static BackupReport of(BackupStatus status) {
        Moment newest = status.newest();
        Instant lastFull = status.lastFull();
        Instant verified = status.lastVerified();
        String error = status.error();
        return new BackupReport(
                status.isUploading(),
                error != null,
                status.lag().toMillis(),
                newest == null ? null : newest.revision(),
                newest == null ? null : newest.timeMillis(),
                lastFull == null ? null : lastFull.toEpochMilli(),
                verified == null ? null : verified.toEpochMilli(),
                cut(status.target()),
                error == null ? null : cut(error));
    }

    private static String cut(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_CHARACTERS_MAX));
    }

    BackupReport withoutTargetAndError() {
        return new BackupReport(
                uploading,
                failing,
                lagMillis,
                newestRevision,
                newestTimeMillis,
                lastFullTimeMillis,
                lastVerifiedTimeMillis,
                null,
                null);
    }
}
