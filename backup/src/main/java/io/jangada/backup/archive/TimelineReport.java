package io.jangada.backup.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The moments that a timeline can restore.
 *
 * @param spans in ascending order; every moment within one can be restored
 * @param defects the gaps and the damaged files, as sentences
 */
public record TimelineReport(
        List<Span> spans, List<String> defects, int fullBackups, int changeFiles) {
    public record Span(Moment first, Moment last) {}

    private interface Check {
        void run() throws IOException;
    }

    /** Reads only the names of the files. */
    public static TimelineReport list(Timeline timeline) throws IOException {
        return of(timeline, timeline.fullBackups(), timeline.changesFrom(0), new ArrayList<>());
    }

    /** Reads every file, and leaves out the damaged ones. */
    public static TimelineReport verify(Timeline timeline, Path scratchFile) throws IOException {
        List<String> defects = new ArrayList<>();
        List<FullBackup> fulls = new ArrayList<>();
        List<FullBackup> listedFulls = timeline.fullBackups();
        ChangeFiles listedChanges = timeline.changesFrom(0);
        try {
            for (FullBackup full : listedFulls) {
                Check check = () -> FullDownload.fetch(timeline, full, scratchFile);
                if (passes(check, timeline.locate(full.path()), defects)) {
                    fulls.add(full);
                }
            }
        } finally {
            Files.deleteIfExists(scratchFile);
        }
        List<ChangeFile> changes = new ArrayList<>();
        for (ChangeFile file : listedChanges.all()) {
            if (passes(() -> readAll(timeline, file), timeline.locate(file.path()), defects)) {
                changes.add(file);
            }
        }
        return of(timeline, fulls, new ChangeFiles(changes), defects);
    }

    private static void readAll(Timeline timeline, ChangeFile file) throws IOException {
        try (ChangeReader reader = timeline.open(file)) {
            while (reader.lastIndex() < file.last().index()) {
                reader.next();
            }
        }
    }

    private static boolean passes(Check check, String location, List<String> defects)
            throws IOException {
        try {
            check.run();
            return true;
        } catch (DamagedFileException damage) {
            defects.add(location + " is damaged: " + damage.getMessage());
            return false;
        } catch (NoSuchFileException _) {
            return false; // Retention has deleted it meanwhile, or else it shows as a gap.
        }
    }

    private static TimelineReport of(
            Timeline timeline, List<FullBackup> fulls, ChangeFiles changes, List<String> defects) {
        List<Span> spans = new ArrayList<>();
        for (FullBackup full : fulls) {
            Moment last = spans.isEmpty() ? null : spans.getLast().last();
            if (last == null || last.index() < full.moment().index()) {
                if (last != null) {
                    defects.add("there is a gap between %s and %s".formatted(last, full.moment()));
                }
                spans.add(new Span(full.moment(), changes.reachFrom(full.moment())));
            }
        }
        if (spans.isEmpty()) {
            defects.add(timeline + " has no complete full backup");
        } else {
            Moment last = spans.getLast().last();
            ChangeFile next = changes.firstBeyond(last.index());
            if (next != null) {
                defects.add(
                        "there is a gap between %s and %s, and no full backup follows it"
                                .formatted(last, timeline.locate(next.path())));
            }
        }
        return new TimelineReport(
                List.copyOf(spans), List.copyOf(defects), fulls.size(), changes.all().size());
    }
}
