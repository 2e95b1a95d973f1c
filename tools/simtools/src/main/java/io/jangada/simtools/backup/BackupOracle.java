package io.jangada.simtools.backup;

import static io.jangada.sim.internal.check.ViolationError.require;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.archive.restore.Downloads;
import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.restore.TimelineReport.Span;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.internal.cluster.SimRun;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares a target with the histories that were written to it: BK1 to BK3 of
 * docs/contributing/rules.md.
 */
public final class BackupOracle {
    private static final Pattern MOMENT =
            Pattern.compile("(\\d{19})-r\\d+-t(\\d+)-\\p{XDigit}+\\.(db|log)$");

    /** A cluster leaves claims and notices also in a timeline that it does not continue. */
    private static final Pattern DATA = Pattern.compile("/(full|changes|hashes|clock|histories)/");

    /** The documented precision of a restore by time. */
    private static final Duration TOLERANCE = Duration.ofSeconds(3);

    final SimRun run;

    private final Choice choice;
    private final Downloads downloads;
    private final MemoryTarget target;
    private final Duration retention;
    private final InstantSource trueClock;
    private final Instant start;

    /** For each timeline, the history that has written it from an index on. */
    private final Map<String, TreeMap<Long, RecordedHistory>> histories = new TreeMap<>();

    /**
     * @param caller supplies the history of the member that is calling the target
     */
    public BackupOracle(
            SimRun run,
            Path scratchFile,
            MemoryTarget target,
            Duration retention,
            InstantSource trueClock,
            Supplier<RecordedHistory> caller) {
        this.run = run;

        this.choice = run.choice("oracle");
        this.downloads = new Downloads(scratchFile, Runnable::run, line -> {});
        this.target = target;
        this.retention = retention;
        this.trueClock = trueClock;
        this.start = trueClock.instant();
        target.onWrite = file -> checkWrite(file, caller.get());
        target.onDelete = file -> checkDeletion(file, caller.get());
    }

    private static String folderOf(String file) {
        return file.substring(0, file.indexOf('/'));
    }

    /** Returns the index and time in the name of a full backup or a file of changes. */
    private static Stream<Moment> momentOf(String file) {
        return MOMENT.matcher(file)
                .results()
                .map(parts ->
                        new Moment(
                                Long.parseLong(parts.group(1)), 0, Long.parseLong(parts.group(2))));
    }

    private RecordedHistory historyAt(String timeline, long index) {
        return requireNonNull(requireNonNull(histories.get(timeline)).floorEntry(index)).getValue();
    }

    private RecordedHistory lastHistory(String timeline) {
        return historyAt(timeline, Long.MAX_VALUE);
    }

    private void checkWrite(String file, RecordedHistory writer) {
        run.trace("stored " + file);
        String timeline = folderOf(file);
        var writers = histories.get(timeline);
        if (!DATA.matcher(file).find()
                || (writers != null && lastHistory(timeline).equals(writer))) {
            return;
        }
        require(
                histories.keySet().stream().noneMatch(other -> historyAt(other, 0).equals(writer)),
                "BK2",
                file + " begins a second timeline of one history");
        if (writers == null) {
            histories.put(timeline, new TreeMap<>(Map.of(0L, writer)));
            return;
        }
        require(
                writer.mayBeTakenFor(lastHistory(timeline)),
                "BK2",
                file + " continues the timeline of another history");
        run.count("timelines continued after an unnoticed rollback");
        long end =
                filesOf(timeline)
                        .filter(other -> !other.equals(file))
                        .flatMap(BackupOracle::momentOf)
                        .mapToLong(Moment::index)
                        .max()
                        .orElse(0);
        writers.put(end + 1, writer);
    }

    private void checkDeletion(String file, RecordedHistory deleter) {
        run.trace("deleted " + file);
        Instant cutoff = trueClock.instant().minus(retention);
        for (Moment deleted : momentOf(file).toList()) {
            run.count("files deleted");
            boolean isReplaced =
                    deleter.mayBeTakenFor(lastHistory(folderOf(file)))
                            && intactFulls(folderOf(file))
                                    .anyMatch(full ->
                                            full.index() >= deleted.index()
                                                    && !full.time().isAfter(cutoff));
            require(
                    isReplaced,
                    "BK3",
                    file + " is deleted without an intact full backup from before " + cutoff);
        }
    }

    /** The moments of a timeline's intact full backups, with their true times. */
    Stream<Moment> intactFulls(String timeline) {
        return filesOf(timeline)
                .filter(file -> file.endsWith(".db") && !target.damaged.contains(file))
                .flatMap(BackupOracle::momentOf)
                .map(named -> historyAt(timeline, named.index()).get(named.index()).moment());
    }

    Timeline timelineOf(RecordedHistory history) throws IOException {
        return Timeline.findAll(target).reversed().stream()
                .filter(timeline -> history.equals(lastHistory(timeline.name())))
                .findFirst()
                .orElseThrow(() ->
                        new ViolationError(
                                "BK2", "a rewritten history has no timeline of its own"));
    }

    /** Returns the stores of some listed revisions. */
    public List<StoreBytes> checkAllTimelines() throws IOException {
        List<StoreBytes> stores = new ArrayList<>();
        for (Timeline timeline : Timeline.findAll(target)) {
            stores.addAll(checkRestores(timeline));
        }
        return stores;
    }

    /** Restores a revision and some times of each span, and returns the stores of the revisions. */
    List<StoreBytes> checkRestores(Timeline timeline) throws IOException {
        List<StoreBytes> stores = new ArrayList<>();
        TimelineReport report =
                target.damaged.isEmpty()
                        ? TimelineReport.list(timeline)
                        : TimelineReport.verify(timeline, downloads);
        for (Span span : report.spans()) {
            var point =
                    new RestorePoint.AtRevision(
                            choice.between(span.first().revision(), span.last().revision() + 1));
            RestoredStore restored = restoreListed(timeline, point);
            stores.add(restored.contents());
            Moment reached = restored.moment();
            RecordedHistory log =
                    historyAt(timeline.name(), Math.min(reached.index() + 1, span.last().index()));
            // At the last revision before a gap, the store may have changed further.
            long wanted = Math.min(log.at(point).moment().index(), span.last().index());
            require(
                    reached.revision() == point.revision() && covers(log, reached, wanted),
                    "BK1",
                    point + " is restored as " + reached);
            restoreListed(timeline, new RestorePoint.EndOf(span));
            if (report.clockWarning() == null
                    && namedMoments(timeline).allMatch(this::hasTrueTime)
                    && !hasReplacedChanges(timeline)) {
                // A damaged file can end a span at a time that its intact start shows to be
                // unclear.
                Moment listed =
                        choice.happens(0.5) || !target.damaged.isEmpty()
                                ? span.first()
                                : span.last();
                restoreListed(timeline, new RestorePoint.AtTime(listed.time()));
            }
        }
        // No file can show that a clock was wrong from a timeline's start, or up to its end.
        LongSummaryStatistics times =
                namedMoments(timeline)
                        .filter(this::hasTrueTime)
                        .mapToLong(Moment::timeMillis)
                        .summaryStatistics();
        for (int i = 0; i < 3 && times.getMin() + TOLERANCE.toMillis() < times.getMax(); i++) {
            checkTime(
                    timeline, Instant.ofEpochMilli(choice.between(times.getMin(), times.getMax())));
        }
        return stores;
    }

    /** A damaged file's replacement may have later times, which look like a step of the clock. */
    private boolean hasReplacedChanges(Timeline timeline) {
        return filesOf(timeline.name())
                .anyMatch(file -> file.endsWith(".log") && target.damaged.contains(file));
    }

    private Stream<Moment> namedMoments(Timeline timeline) {
        return filesOf(timeline.name()).flatMap(BackupOracle::momentOf);
    }

    private Stream<String> filesOf(String timeline) {
        return target.files.subMap(timeline, timeline + Character.MAX_VALUE).keySet().stream();
    }

    private boolean hasTrueTime(Moment named) {
        return !named.time().isBefore(start) && !named.time().isAfter(trueClock.instant());
    }

    private static boolean covers(RecordedHistory log, Moment reached, long index) {
        return reached.index() >= index
                || log.get(reached.index()).hash().equals(log.get(index).hash());
    }

    private void checkTime(Timeline timeline, Instant time) {
        Moment reached;
        try {
            reached = restore(timeline, new RestorePoint.AtTime(time)).moment();
        } catch (IOException refused) {
            run.count("times refused");
            return;
        }
        run.count("times restored");
        RecordedHistory log = historyAt(timeline.name(), reached.index() + 1);
        long least = log.at(new RestorePoint.AtTime(time.minus(TOLERANCE))).moment().index();
        require(
                covers(log, reached, least)
                        && covers(
                                log,
                                log.at(new RestorePoint.AtTime(time)).moment(),
                                reached.index()),
                "BK1",
                time + " is restored as " + log.get(reached.index()).moment());
    }

    /** Requires that the newest moment of the history's timeline includes that entry. */
    public void checkNewestMoment(RecordedHistory history, long index) throws IOException {
        Moment reached = restoreListed(timelineOf(history), new RestorePoint.Latest()).moment();
        require(reached.index() >= index, "BK1", "the newest moment is restored as " + reached);
    }

    /** Requires that what was reported as saved can be restored, and includes that entry. */
    void checkSaved(BackupUploader.SavedMoment saved, long index) {
        run.count("saves restored");
        try {
            Moment reached = restore(saved.timeline(), new RestorePoint.Latest()).moment();
            require(reached.index() >= index, "BK8", saved + " is restored as " + reached);
        } catch (IOException refused) {
            throw new ViolationError("BK8", "what was saved is refused: " + refused.getMessage());
        }
    }

    private RestoredStore restoreListed(Timeline timeline, RestorePoint point) {
        try {
            run.count("listed moments restored");
            return restore(timeline, point);
        } catch (IOException refused) {
            throw new ViolationError("BK1", "a listed moment is refused: " + refused.getMessage());
        }
    }

    private RestoredStore restore(Timeline timeline, RestorePoint point) throws IOException {
        RestoredStore restored = RestoredStore.replay(timeline, point, downloads, warning -> {});
        long index = restored.moment().index();
        RecordedHistory log = historyAt(timeline.name(), index);
        require(
                index <= log.lastIndex() && log.get(index).hash().equals(restored.hash()),
                "BK1",
                point + " gives a store that the cluster did not have");
        run.coverage().count("hashes matched", restored.matchedHashes());
        return restored;
    }
}
