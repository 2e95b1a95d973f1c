package io.jangada.backup.archive.restore;

import io.jangada.backup.BackupFile;
import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.backup.archive.timeline.Change;
import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.ChangeListing;
import io.jangada.backup.archive.timeline.ChangeReader;
import io.jangada.backup.archive.timeline.ChangeWriter;
import io.jangada.backup.archive.timeline.ClockStep;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.HashFile;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Rebuilds the store of one moment: loads the newest full backup before it, and applies the
 * recorded commands as a member would. On the way it compares the store with the last hash that the
 * leader has recorded. It either reaches the moment or throws.
 */
public final class Replay {
    /** A commit bounds what the store buffers on the heap. */
    private static final int COMMIT_BYTES = 256 << 10;

    /**
     * The rebuilt store, which the caller closes before the database.
     *
     * @param hashes how many recorded hashes the store has matched
     */
    public record Result(Moment moment, StoreImage snapshot, int hashes) {}

    /** Repeats recorded commands on the database of the replay. */
    public interface Applier {
        /**
         * @throws MalformedCommand if this release does not know the command
         */
        void apply(long index, Bytes command);

        /** If the command writes several revisions, writes those up to {@code revision}. */
        void applyUpTo(long index, Bytes command, long revision);
    }

    private final Timeline timeline;
    private final RestorePoint point;
    private final DurableDatabase database;
    private final Applier applier;
    private final Consumer<String> warnings;
    private Moment start = new Moment(0, 0, 0);
    private Moment reached = start;
    private long uncommittedBytes;
    private final Deque<HashFile> hashes = new ArrayDeque<>();
    private int matchedHashes;
    private @Nullable RestoreTimeCheck timeCheck;

    /** The last entry that was read. Only marks lie between {@link #reached} and it. */
    private long position;

    /** The store has all that was committed before this time. */
    private long completeMillis;

    /**
     * @param database an open and empty database
     * @param warnings receives the damage that does not prevent the result
     */
    public Replay(
            Timeline timeline,
            RestorePoint point,
            DurableDatabase database,
            Applier applier,
            Consumer<String> warnings) {
        this.timeline = timeline;
        this.point = point;
        this.database = database;
        this.applier = applier;
        this.warnings = warnings;
    }

    /**
     * @throws IOException if the moment cannot be restored; the message names the last one that can
     */
    public Result run(Downloads downloads) throws IOException {
        List<FullBackup> fulls = timeline.fullBackups();
        if (point instanceof RestorePoint.AtTime time) {
            timeCheck = new RestoreTimeCheck(timeline, time);
            timeCheck.run(fulls);
        }
        loadFull(fulls, downloads);
        position = reached.index();
        completeMillis = reached.timeMillis();
        // Each hash costs a walk through the store.
        int count = point instanceof RestorePoint.EndOf ? HashFile.LISTED_MAX : 1;
        hashes.addAll(
                HashFile.newest(
                        timeline, count, at -> at.index() >= position && point.includes(at)));
        applyFiles(
                fulls,
                new ChangePrefetcher(
                        timeline, new ChangeListing(timeline, 0, position), downloads));
        compareHashesUpTo(position);
        if (point instanceof RestorePoint.Latest && !hashes.isEmpty()) {
            warnings.accept(
                    "the cluster had reached %s, but the newest files of changes are missing"
                            .formatted(hashes.getLast().moment()));
        }
        commit();
        return new Result(reached, database.snapshot(), matchedHashes);
    }

    private boolean canStartFrom(FullBackup full) {
        return point instanceof RestorePoint.EndOf(TimelineReport.Span span)
                ? full.moment().equals(span.first())
                : point.includes(full.moment());
    }

    private void loadFull(List<FullBackup> fulls, Downloads downloads) throws IOException {
        if (fulls.isEmpty()) {
            throw new IOException(timeline + " has no complete full backup");
        }
        List<FullBackup> earlier = fulls.stream().filter(this::canStartFrom).toList();
        if (earlier.isEmpty()) {
            throw refusal("the backup begins with " + fulls.getFirst().moment());
        }
        for (FullBackup full : earlier.reversed()) {
            try {
                load(
                        FullDownload.fetch(timeline, full, downloads),
                        downloads.progressOf("loading", full));
                reached = start = full.moment();
                commit();
                return;
            } catch (DamagedFileException damage) {
                warnings.accept(timeline.describe(full.path(), damage));
            } finally {
                Files.deleteIfExists(downloads.scratchFile());
            }
        }
        throw refusal("every full backup before it is damaged");
    }

    private void load(BackupFile backup, LongConsumer progress) throws IOException {
        Loader restorer = database.restorer();
        try (Image snapshot = backup.openSnapshot(progress)) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                restorer.take(piece);
            }
        }
        restorer.end();
    }

    private void applyFiles(List<FullBackup> fulls, ChangePrefetcher files) throws IOException {
        String defect = null;
        long defectEnd = 0;
        ChangeFile file = files.next();
        for (; file != null && file.afterIndex() <= position; file = files.next()) {
            if (file.last().index() <= position) {
                continue;
            }
            try (ChangeReader reader = files.open()) {
                while (reader.lastIndex() < file.last().index()) {
                    if (!advance(reader.next())) {
                        return;
                    }
                }
            } catch (DamagedFileException damage) {
                // Another member's file may have the same changes.
                defect = timeline.describe(file.path(), damage);
                defectEnd = Math.max(defectEnd, file.last().index());
                warnings.accept(defect);
            }
        }
        if (defect == null || position >= defectEnd) {
            requireEnd(fulls, file);
        } else if (!point.isReachedBy(reached)) {
            throw new IncompleteException(stopsShort(defect), reached.revision());
        }
    }

    /** Returns false at the first change that is known to be after the point. */
    private boolean advance(Change change) throws IOException {
        Moment moment = change.moment();
        if (moment.index() <= position) {
            return true;
        }
        compareHashesUpTo(moment.index() - 1);
        if (point.includes(moment)) {
            apply(change);
        } else if (isKnownToBeLater(change)) {
            if (timeCheck != null) {
                timeCheck.requireEnd(reached, change);
            }
            if (point instanceof RestorePoint.AtRevision(long revision)
                    && reached.revision() < revision) {
                applyPart(change, revision);
                if (reached.revision() < revision) {
                    throw stopsShort(
                            "the revision jumped from %d to %d"
                                    .formatted(reached.revision(), moment.revision()));
                }
            }
            return false;
        } else if (!change.isMark()) {
            throw stopsShort(
                    ("revision %d was recorded at %s by a member that was catching up, and may be"
                                    + " older than that time")
                            .formatted(moment.revision(), moment.time()));
        }
        position = moment.index();
        return true;
    }

    private void compareHashesUpTo(long index) throws IOException {
        while (!hashes.isEmpty() && hashes.getFirst().moment().index() <= index) {
            HashFile file = hashes.removeFirst();
            commit();
            try (StoreImage store = database.snapshot()) {
                if (!Arrays.equals(file.read(timeline), HashFile.hash(store, () -> {}))) {
                    throw refusal(
                            ("the replayed store differs from the one that the leader had at %s;"
                                 + " restore an earlier moment, or move %s away to accept that")
                                    .formatted(file.moment(), timeline.locate(file.path())));
                }
                matchedHashes++;
            } catch (DamagedFileException damage) {
                warnings.accept(timeline.describe(file.path(), damage));
            }
        }
    }

    private boolean isKnownToBeLater(Change excluded) {
        return !(point instanceof RestorePoint.AtTime(Instant time))
                || !Instant.ofEpochMilli(Math.max(completeMillis, excluded.earliestMillis()))
                        .plusMillis(ClockStep.TOLERANCE_MILLIS)
                        .isBefore(time);
    }

    private void applyPart(Change change, long revisionMax) throws IOException {
        Moment moment = change.moment();
        commit();
        execute(change, () -> applier.applyUpTo(moment.index(), change.command(), revisionMax));
        long revision = database.store().revision();
        if (revision > reached.revision()) {
            reached = new Moment(moment.index(), revision, moment.timeMillis()).notBefore(start);
        }
    }

    private void execute(Change change, Runnable command) throws IOException {
        try {
            if (!change.isMark()) {
                command.run();
            }
        } catch (MalformedCommand unknown) {
            throw stopsShort(
                    "entry %d is unknown to this version of Jangada (%s)"
                            .formatted(change.moment().index(), unknown.getMessage()));
        }
    }

    private void apply(Change change) throws IOException {
        Moment moment = change.moment();
        execute(change, () -> applier.apply(moment.index(), change.command()));
        long revision = database.store().revision();
        if (revision != moment.revision()) {
            throw stopsShort(
                    "entry %d leads to revision %d, but was recorded with revision %d"
                            .formatted(moment.index(), revision, moment.revision()));
        }
        reached = moment.notBefore(start);
        if (change.earliestMillis() <= moment.timeMillis()) { // Or else the clock has stepped.
            completeMillis = Math.max(completeMillis, change.earliestMillis());
        }
        uncommittedBytes += ChangeWriter.encodedBytes(change);
        if (uncommittedBytes >= COMMIT_BYTES) {
            commit();
        }
    }

    private void commit() {
        database.commit(new Position(reached.index(), 1));
        database.applied(reached.index());
        database.maintain();
        uncommittedBytes = 0;
    }

    private void requireEnd(List<FullBackup> fulls, @Nullable ChangeFile next) throws IOException {
        String later = nextFileAfterGap(fulls, next);
        boolean isReached = point.isReachedBy(reached);
        if (later != null) {
            String gap =
                    "the changes between revision %d and %s are missing"
                            .formatted(reached.revision(), timeline.locate(later));
            if (!isReached) {
                throw new IncompleteException(stopsShort(gap), reached.revision());
            }
            warnings.accept(
                    gap + "; they may include changes of users, roles or leases at this revision");
        } else if (!isReached && !(point instanceof RestorePoint.Latest)) {
            throw stopsShort("the backup has nothing newer");
        }
    }

    private @Nullable String nextFileAfterGap(List<FullBackup> fulls, @Nullable ChangeFile file) {
        return fulls.stream()
                .filter(full -> full.moment().index() > position)
                .filter(full -> file == null || full.moment().index() <= file.afterIndex())
                .map(FullBackup::path)
                .findFirst()
                .orElse(file == null ? null : file.path());
    }

    private IOException stopsShort(String cause) {
        return refusal(
                "%s; the last good moment is %s, which --to-revision %d restores"
                        .formatted(cause, reached, reached.revision()));
    }

    private IOException refusal(String cause) {
        return new IOException("cannot restore " + point + ": " + cause);
    }
}
