package io.jangada.backup.archive.restore;

import io.jangada.backup.archive.restore.TimelineReport.Span;
import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.backup.archive.targets.TargetWork;
import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.ChangeListing;
import io.jangada.backup.archive.timeline.ChangeReader;
import io.jangada.backup.archive.timeline.ClockStep;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.HashFile;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/** Makes a {@link TimelineReport} in one pass over the files. */
final class TimelineScan {
    private static final int DEFECTS_MAX = 1000;

    private final Timeline timeline;
    private final List<FullBackup> fulls;
    private final ChangeListing listing;

    // Both are null if only the names are read.
    private final @Nullable Downloads downloads;
    private final @Nullable ChangePrefetcher contents;

    private final List<Span> spans = new ArrayList<>();
    private final List<String> defects = new ArrayList<>();
    private @Nullable ClockStep steps;
    private int fullBackups;
    private int changeFiles;

    TimelineScan(Timeline timeline, @Nullable Downloads downloads) throws IOException {
        this.timeline = timeline;
        this.downloads = downloads;
        this.fulls = timeline.fullBackups();
        this.listing = new ChangeListing(timeline, 0, 0);
        this.contents =
                downloads == null ? null : new ChangePrefetcher(timeline, listing, downloads);
    }

    TimelineReport run() throws IOException {
        ChangeFile next = nextIntactFile();
        for (FullBackup full : fulls) {
            if (isIntact(full)) {
                fullBackups++;
                if (spans.isEmpty() || spans.getLast().last().index() < full.moment().index()) {
                    next = addSpan(full.moment(), next);
                }
            }
        }
        if (spans.isEmpty()) {
            addDefect(timeline + " has no complete full backup");
        } else if (next != null) {
            addDefect(
                    "there is a gap between %s and %s, and no full backup follows it"
                            .formatted(spans.getLast().last(), timeline.locate(next.path())));
        }
        while (nextIntactFile() != null) {}
        for (long end = Long.MAX_VALUE; downloads != null && end > 0; ) {
            end = checkHashesBefore(end);
        }
        ClockStep.list(timeline, this::addStep);
        return new TimelineReport(
                List.copyOf(spans),
                List.copyOf(defects),
                steps == null ? null : steps + "; restore those by revision",
                fullBackups,
                changeFiles);
    }

    /** Returns the first file beyond the new span. */
    private @Nullable ChangeFile addSpan(Moment first, @Nullable ChangeFile next)
            throws IOException {
        if (!spans.isEmpty()) {
            addDefect("there is a gap between %s and %s".formatted(spans.getLast().last(), first));
            addStep(ClockStep.between(spans.getLast().last(), first));
        }
        Moment last = first;
        ChangeFile file = next;
        for (; file != null && file.afterIndex() <= last.index(); file = nextIntactFile()) {
            if (file.last().index() > last.index()) {
                addStep(ClockStep.between(last, file.last()));
                last = file.last();
            }
        }
        spans.add(new Span(first, last.notBefore(first)));
        return file;
    }

    private @Nullable ChangeFile nextIntactFile() throws IOException {
        while (true) {
            ChangeFile file = contents == null ? listing.next() : contents.next();
            if (file == null) {
                return null;
            }
            if (passes(file.path(), () -> readCurrent(file))) {
                changeFiles++;
                return file;
            }
        }
    }

    private void readCurrent(ChangeFile file) throws IOException {
        if (contents != null) {
            try (ChangeReader reader = contents.open()) {
                reader.verifyUpTo(file.last().index());
            }
        }
    }

    private boolean isIntact(FullBackup full) throws IOException {
        Downloads reading = downloads;
        return reading == null
                || passes(full.path(), () -> FullDownload.fetch(timeline, full, reading));
    }

    /** Returns the index before which hashes are left to check, or 0. */
    private long checkHashesBefore(long end) throws IOException {
        var files = HashFile.newest(timeline, HashFile.LISTED_MAX, at -> at.index() < end);
        for (HashFile file : files) {
            passes(file.path(), () -> file.read(timeline));
        }
        return files.size() < HashFile.LISTED_MAX ? 0 : files.getFirst().moment().index();
    }

    private boolean passes(String path, TargetWork check) throws IOException {
        try {
            check.run();
            return true;
        } catch (DamagedFileException damage) {
            addDefect(timeline.describe(path, damage));
            return false;
        } catch (NoSuchFileException _) {
            return false; // Retention has deleted it meanwhile, or else it shows as a gap.
        }
    }

    private void addDefect(String defect) {
        if (defects.size() < DEFECTS_MAX) {
            defects.add(defect);
        }
    }

    private void addStep(@Nullable ClockStep step) {
        steps = step == null ? steps : step.union(steps);
    }
}
