package io.jangada.cli.tool;

import io.jangada.api.internal.GoDuration;
import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.upload.BackupAge;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;

/** The check of {@code backup verify --max-age}. Former timelines stay, so the youngest counts. */
@SuppressWarnings("SystemOut")
final class BackupAgeCheck {
    /** The age is negative if the leader's clock is ahead of this one. */
    private record Finding(Timeline timeline, Instant completeAt, Duration age) {}

    private final String text;
    private final Duration max;
    private @Nullable Finding youngest;

    private BackupAgeCheck(String text, Duration max) {
        this.text = text;
        this.max = max;
    }

    static BackupAgeCheck parse(String text) throws StartupException {
        try {
            Duration max = GoDuration.parse(text);
            if (max.isPositive()) {
                return new BackupAgeCheck(text, max);
            }
        } catch (GoDuration.SyntaxException _) {
            // The message below covers both.
        }
        throw new StartupException(
                "--max-age must be a positive duration in s, m or h, such as 10m or 24h, was \""
                        + text
                        + "\"");
    }

    /** The age is that at the start of a verification, which may take long. */
    BackupCommand.Reporter around(BackupCommand.Reporter verifier) {
        return timeline -> {
            BackupAge claims = new BackupAge(timeline);
            Instant start = Instant.now();
            TimelineReport report = verifier.report(timeline);
            Instant completeAt = claims.completeAt(report);
            if (completeAt != null) {
                Duration age =
                        completeAt.isBefore(start) || completeAt.isAfter(Instant.now())
                                ? Duration.between(completeAt, start)
                                : Duration.ZERO;
                if (youngest == null || age.abs().compareTo(youngest.age().abs()) < 0) {
                    youngest = new Finding(timeline, completeAt, age);
                }
            }
            return report;
        };
    }

    /** Returns whether the backup is recent enough. */
    boolean printResult() {
        if (youngest == null) {
            System.out.println("No timeline can be restored.");
            return false;
        }
        boolean isRecent = youngest.age().abs().compareTo(max) <= 0;
        System.out.printf(
                "%s had all changes at %s, %s --max-age %s%s%n",
                youngest.timeline(),
                youngest.completeAt(),
                isRecent ? "within" : "beyond",
                text,
                isRecent
                        ? "."
                        : youngest.age().isNegative()
                                ? "; that is in the future, so check the clocks."
                                : "; check that the cluster runs and reaches the target.");
        return isRecent;
    }
}
