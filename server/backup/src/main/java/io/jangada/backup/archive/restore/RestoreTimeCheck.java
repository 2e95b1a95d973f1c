package io.jangada.backup.archive.restore;

import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.backup.archive.timeline.Change;
import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.ChangeListing;
import io.jangada.backup.archive.timeline.ChangeReader;
import io.jangada.backup.archive.timeline.ClockStep;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses a time that names no single moment of a timeline, because a clock was wrong. It looks at
 * the recorded steps, at the times in all names, and into the files in which the time may pass.
 */
final class RestoreTimeCheck {
    private final Timeline timeline;
    private final RestorePoint.AtTime point;

    /** The moment with the highest time so far. */
    private Moment highest = new Moment(0, 0, 0);

    /** The moment with the highest time before the point is passed. */
    private Moment highestBefore = highest;

    /** The moment with the lowest time that the clock steps back to after the point is passed. */
    private @Nullable Moment lowestAfter;

    /** The moments after which the recorded times pass the point first, and last. */
    private @Nullable Moment firstCandidate;

    private @Nullable Moment lastCandidate;
    private @Nullable ClockStep step;
    private long position;

    RestoreTimeCheck(Timeline timeline, RestorePoint.AtTime point) {
        this.timeline = timeline;
        this.point = point;
    }

    void run(List<FullBackup> fullBackups) throws IOException {
        Deque<FullBackup> fulls = new ArrayDeque<>(fullBackups);
        ChangeListing files = new ChangeListing(timeline, 0, 0);
        Moment previous = new Moment(0, 0, 0);
        boolean hasJustPassed = false;
        for (ChangeFile file = files.next(); file != null; file = files.next()) {
            Moment last = file.last();
            if (last.index() > previous.index()) {
                boolean passes =
                        !point.includes(last)
                                && (point.includes(previous)
                                        || ClockStep.between(previous, last) != null);
                if (passes || hasJustPassed) {
                    visitRecords(file, fulls);
                }
                visitChange(last, fulls);
                hasJustPassed = passes;
                previous = last;
            }
        }
        fulls.forEach(full -> visit(full.moment()));
        ClockStep.list(
                timeline, recorded -> step = recorded.covers(point.time()) ? recorded : step);
        refuseAnyStep();
    }

    /** Refuses to stop between two changes if another moment contradicts the time of either. */
    void requireEnd(Moment reached, Change next) throws IOException {
        Moment excluded = next.moment();
        firstCandidate = reached;
        requireOrder(highestBefore, lastCandidate);
        requireOrder(excluded, lowestAfter);
        requireOrder(excluded, lastCandidate); // No name shows a step within a file of 0.6.0.
        // A file that others overlap may be the only one from a member with another clock.
        Moment earliest = new Moment(excluded.index(), excluded.revision(), next.earliestMillis());
        ChangeListing later = new ChangeListing(timeline, 0, excluded.index() - 1);
        for (ChangeFile file = later.next(); file != null; file = later.next()) {
            requireOrder(earliest, file.last());
        }
    }

    private void requireOrder(Moment earlier, @Nullable Moment later) throws IOException {
        if (later != null && earlier.index() <= later.index()) {
            step = ClockStep.between(earlier, later);
            refuseAnyStep();
        }
    }

    private void visitRecords(ChangeFile file, Deque<FullBackup> fulls) throws IOException {
        try (ChangeReader reader = timeline.open(file)) {
            while (reader.lastIndex() < file.last().index()) {
                visitChange(reader.next().moment(), fulls);
            }
        } catch (DamagedFileException | NoSuchFileException _) {
            // The replay reports the file if it needs it.
        }
    }

    private void visitChange(Moment moment, Deque<FullBackup> fulls) {
        while (!fulls.isEmpty() && fulls.getFirst().moment().index() < moment.index()) {
            visit(fulls.removeFirst().moment());
        }
        if (moment.index() > position) {
            position = moment.index();
            visit(moment);
        }
    }

    private void visit(Moment moment) {
        highest = moment.timeMillis() > highest.timeMillis() ? moment : highest;
        lastCandidate = point.includes(moment) ? moment : lastCandidate;
        ClockStep back = ClockStep.between(highest, moment);
        if (point.includes(highest)) {
            highestBefore = highest;
            firstCandidate = moment;
        } else if (back != null) {
            step = point.includes(moment) ? back.union(step) : step;
            if (lowestAfter == null || moment.timeMillis() < lowestAfter.timeMillis()) {
                lowestAfter = moment;
            }
        }
    }

    private void refuseAnyStep() throws IOException {
        if (step == null) {
            return;
        }
        String candidates =
                Stream.of(firstCandidate, lastCandidate)
                        .filter(Objects::nonNull)
                        .distinct()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", or "));
        throw new IOException(
                "cannot restore %s: %s; use --to-revision%s"
                        .formatted(
                                point,
                                step,
                                candidates.isEmpty() ? "" : ". That time may mean " + candidates));
    }
}
