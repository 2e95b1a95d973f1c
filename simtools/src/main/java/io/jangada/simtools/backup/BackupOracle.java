package io.jangada.simtools.backup;

import static io.jangada.simtools.backup.BackupViolation.require;

import io.jangada.backup.archive.Moment;
import io.jangada.backup.archive.RestorePoint;
import io.jangada.backup.archive.Timeline;
import io.jangada.backup.archive.TimelineReport;
import io.jangada.backup.archive.TimelineReport.Span;
import io.jangada.simtools.storage.RowTally;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares a target with the histories that were written to it: BK1 to BK3 of docs/rules.md. */
final class BackupOracle {
    private static final Pattern MOMENT =
            Pattern.compile("(\\d{19})-r\\d+-t(\\d+)-\\p{XDigit}+\\.(db|log)$");

    /** The documented precision of a restore by time. */
    private static final Duration TOLERANCE = Duration.ofSeconds(3);

    private final BackupCluster cluster;
    private final MemoryTarget target;
    private final RowTally tally;
    private final Instant start;
    private final Map<String, CommittedLog> histories = new TreeMap<>();

    BackupOracle(BackupCluster cluster, RowTally tally) {
        this.cluster = cluster;
        this.target = cluster.target;
        this.tally = tally;
        this.start = cluster.now();
    }

    private static String timelineOf(String file) {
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

    void onWrite(String file) {
        if (!file.startsWith(".")) {
            CommittedLog known = histories.get(timelineOf(file));
            require(
                    known != null || !histories.containsValue(cluster.log),
                    "BK2",
                    file + " begins a second timeline of one history");
            require(
                    known == null || known.equals(cluster.log),
                    "BK2",
                    file + " continues the timeline of another history");
            histories.put(timelineOf(file), cluster.log);
        }
    }

    void onDelete(String file) {
        Instant cutoff = cluster.now().minus(cluster.schedule.retention());
        for (Moment deleted : momentOf(file).toList()) {
            tally.count("files deleted");
            boolean isReplaced =
                    cluster.log.equals(histories.get(timelineOf(file)))
                            && intactFulls()
                                    .anyMatch(full ->
                                            full.index() >= deleted.index()
                                                    && !full.time().isAfter(cutoff));
            require(
                    isReplaced,
                    "BK3",
                    file + " is deleted without an intact full backup from before " + cutoff);
        }
    }

    /** The moments of the current history's intact full backups, with their true times. */
    Stream<Moment> intactFulls() {
        return target.names(".db").stream()
                .filter(file ->
                        cluster.log.equals(histories.get(timelineOf(file)))
                                && !target.damaged.contains(file))
                .flatMap(BackupOracle::momentOf)
                .map(named -> cluster.log.get(named.index()).moment());
    }

    Timeline currentTimeline() throws IOException {
        return Timeline.findAll(target).stream()
                .filter(timeline -> cluster.log.equals(histories.get(timeline.name())))
                .findFirst()
                .orElseThrow(() ->
                        new BackupViolation(
                                "BK2", "a rewritten history has no timeline of its own"));
    }

    /** Restores a revision and some times of each span of the timeline. */
    void checkRestores(Timeline timeline) throws IOException {
        CommittedLog log = Objects.requireNonNull(histories.get(timeline.name()));
        TimelineReport report =
                target.damaged.isEmpty()
                        ? TimelineReport.list(timeline)
                        : TimelineReport.verify(timeline, cluster.downloads);
        for (Span span : report.spans()) {
            var point =
                    new RestorePoint.AtRevision(
                            cluster.choice.between(
                                    span.first().revision(), span.last().revision() + 1));
            Moment reached = restoreListed(timeline, point, log);
            // At the last revision before a gap, the store may have changed further.
            long wanted = Math.min(log.at(point).moment().index(), span.last().index());
            require(
                    reached.revision() == point.revision() && covers(log, reached, wanted),
                    "BK1",
                    point + " is restored as " + reached);
            restoreListed(timeline, new RestorePoint.EndOf(span), log);
            if (report.clockWarning() == null
                    && namedMoments(timeline).allMatch(this::hasTrueTime)) {
                Moment listed = cluster.choice.happens(0.5) ? span.first() : span.last();
                restoreListed(timeline, new RestorePoint.AtTime(listed.time()), log);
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
                    timeline,
                    Instant.ofEpochMilli(cluster.choice.between(times.getMin(), times.getMax())),
                    log);
        }
    }

    private Stream<Moment> namedMoments(Timeline timeline) {
        return target.files.keySet().stream()
                .filter(file -> file.startsWith(timeline.prefix()))
                .flatMap(BackupOracle::momentOf);
    }

    private boolean hasTrueTime(Moment named) {
        return !named.time().isBefore(start) && !named.time().isAfter(cluster.now());
    }

    private static boolean covers(CommittedLog log, Moment reached, long index) {
        return reached.index() >= index
                || log.get(reached.index()).hash().equals(log.get(index).hash());
    }

    private void checkTime(Timeline timeline, Instant time, CommittedLog log) {
        Moment reached;
        try {
            reached = restore(timeline, new RestorePoint.AtTime(time), log);
        } catch (IOException refused) {
            tally.count("times refused");
            return;
        }
        tally.count("times restored");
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

    void checkNewestMoment() throws IOException {
        Moment reached = restoreListed(currentTimeline(), new RestorePoint.Latest(), cluster.log);
        require(
                reached.index() == cluster.log.lastIndex(),
                "BK1",
                "the newest moment is restored as " + reached);
    }

    private Moment restoreListed(Timeline timeline, RestorePoint point, CommittedLog log) {
        try {
            tally.count("listed moments restored");
            return restore(timeline, point, log);
        } catch (IOException refused) {
            throw new BackupViolation("BK1", "a listed moment is refused: " + refused.getMessage());
        }
    }

    private Moment restore(Timeline timeline, RestorePoint point, CommittedLog log)
            throws IOException {
        BackupCluster.Restored restored = cluster.replay(timeline, point);
        long index = restored.moment().index();
        require(
                index <= log.lastIndex() && log.get(index).hash().equals(restored.hash()),
                "BK1",
                point + " gives a store that the cluster did not have");
        tally.count("hashes matched", restored.matchedHashes());
        return restored.moment();
    }
}
