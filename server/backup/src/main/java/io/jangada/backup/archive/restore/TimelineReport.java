package io.jangada.backup.archive.restore;

import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

/**
 * The moments that a timeline can restore.
 *
 * @param spans in ascending order; every revision within one can be restored
 * @param defects the first 1,000 gaps and damaged files, as sentences
 * @param clockWarning says which times a restore may refuse; null if no clock has stepped
 */
public record TimelineReport(
        List<Span> spans,
        List<String> defects,
        @Nullable String clockWarning,
        int fullBackups,
        int changeFiles) {
    public record Span(Moment first, Moment last) {
        public boolean has(RestorePoint point) {
            return point.includes(first) && (point.isReachedBy(last) || !point.includes(last));
        }
    }

    public TimelineReport withDefect(String defect) {
        List<String> all = Stream.concat(defects.stream(), Stream.of(defect)).toList();
        return new TimelineReport(spans, all, clockWarning, fullBackups, changeFiles);
    }

    /** Reads only the names of the files. */
    public static TimelineReport list(Timeline timeline) throws IOException {
        return new TimelineScan(timeline, null).run();
    }

    /** Reads every file, and leaves out the damaged ones. */
    public static TimelineReport verify(Timeline timeline, Downloads downloads) throws IOException {
        try {
            return new TimelineScan(timeline, downloads).run();
        } finally {
            Files.deleteIfExists(downloads.scratchFile());
        }
    }
}
