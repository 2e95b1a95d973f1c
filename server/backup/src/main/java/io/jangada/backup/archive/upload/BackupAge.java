package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Finds when a timeline last had all changes of its cluster, which may have been idle since. */
public final class BackupAge {
    private final List<WriterClaim> claims;

    /** Call it before the report is made, so that the report has the files that a claim counts. */
    public BackupAge(Timeline timeline) throws IOException {
        claims = WriterClaim.readAll(timeline, WriterClaim.list(timeline));
    }

    /** Returns a time by the leader's clock, or null if the timeline restores nothing. */
    public @Nullable Instant completeAt(TimelineReport report) {
        if (report.spans().isEmpty()) {
            return null;
        }
        Moment last = report.spans().getLast().last();
        return claims.reversed().stream()
                .map(WriterClaim::saved)
                .filter(saved -> saved.timeMillis() != 0 && saved.index() == last.index())
                .map(saved -> Instant.ofEpochMilli(saved.timeMillis()))
                .findFirst()
                .orElse(last.time());
    }
}
