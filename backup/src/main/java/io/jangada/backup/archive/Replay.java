package io.jangada.backup.archive;

import io.jangada.backup.BackupFile;
import io.jangada.database.DurableDatabase;
import io.jangada.database.MalformedCommand;
import io.jangada.database.StoreImage;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * Rebuilds the store of one moment: loads the newest full backup before it, and applies the
 * recorded commands as a member would. It either reaches the moment or throws.
 */
public final class Replay {
    /** A commit bounds what the store buffers on the heap. */
    private static final int COMMIT_BYTES = 256 << 10;

    /** How long before the requested time a change may have been committed, and be left out. */
    private static final Duration TIME_TOLERANCE = Duration.ofSeconds(3);

    /**
     * The rebuilt store, which the caller closes before the database.
     *
     * @param clusterVersion the lowest at which a cluster can start with it
     */
    public record Result(Moment moment, StoreImage snapshot, int clusterVersion) {}

    private final Timeline timeline;
    private final RestorePoint point;
    private final DurableDatabase database;
    private final Consumer<String> warnings;
    private Moment reached = new Moment(0, 0, 0);
    private int clusterVersion;
    private long uncommittedBytes;

    /**
     * @param database an open and empty database
     * @param warnings receives the damage that does not prevent the result
     */
    public Replay(
            Timeline timeline,
            RestorePoint point,
            DurableDatabase database,
            Consumer<String> warnings) {
        this.timeline = timeline;
        this.point = point;
        this.database = database;
        this.warnings = warnings;
    }

    /**
     * @param scratchFile where the full backup is kept while it is loaded
     * @throws IOException if the moment cannot be restored; the message names the last one that can
     */
    public Result run(Path scratchFile) throws IOException {
        List<FullBackup> fulls = timeline.fullBackups();
        ChangeFiles changes = timeline.changesFrom(0);
        loadFull(fulls, scratchFile);
        if (!applyChain(changes.chainFrom(reached))) {
            requireEnd(fulls, changes);
        }
        commit();
        return new Result(reached, database.snapshot(), clusterVersion);
    }

    private void loadFull(List<FullBackup> fulls, Path scratchFile) throws IOException {
        if (fulls.isEmpty()) {
            throw new IOException(timeline + " has no complete full backup");
        }
        List<FullBackup> earlier =
                fulls.stream().filter(full -> point.includes(full.moment())).toList();
        if (earlier.isEmpty()) {
            throw refusal("the backup begins with " + fulls.getFirst().moment());
        }
        for (FullBackup full : earlier.reversed()) {
            try {
                load(FullDownload.fetch(timeline, full, scratchFile));
                reached = full.moment();
                commit();
                return;
            } catch (DamagedFileException damage) {
                warnings.accept(
                        timeline.locate(full.path()) + " is damaged: " + damage.getMessage());
            } finally {
                Files.deleteIfExists(scratchFile);
            }
        }
        throw refusal("every full backup before it is damaged");
    }

    private void load(BackupFile backup) throws IOException {
        clusterVersion = backup.clusterVersion();
        Loader restorer = database.restorer(DurableDatabase.ENGINE_CLUSTER_VERSION);
        try (Image snapshot = backup.openSnapshot(_ -> {})) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                restorer.take(piece);
            }
        }
        restorer.end();
    }

    /** Returns false if the chain has ended before a change that is too late. */
    private boolean applyChain(List<ChangeFile> chain) throws IOException {
        for (ChangeFile file : chain) {
            try (ChangeReader reader = timeline.open(file)) {
                while (reader.lastIndex() < file.last().index()) {
                    Change change = reader.next();
                    if (change.moment().index() > reached.index()) {
                        if (point.includes(change.moment())) {
                            apply(change);
                        } else if (isKnownToBeLater(change)) {
                            return true;
                        } else if (!change.isMark()) {
                            throw stopsShort(
                                    ("revision %d was recorded at %s by a member that was catching"
                                                    + " up, and may be older than that time")
                                            .formatted(
                                                    change.moment().revision(),
                                                    change.moment().time()));
                        }
                    }
                }
            } catch (DamagedFileException damage) {
                String defect =
                        timeline.locate(file.path()) + " is damaged: " + damage.getMessage();
                if (!point.isReachedBy(reached)) {
                    throw stopsShort(defect);
                }
                warnings.accept(defect);
                return true;
            }
        }
        return false;
    }

    private boolean isKnownToBeLater(Change excluded) {
        return !(point instanceof RestorePoint.AtTime(Instant time))
                || !Instant.ofEpochMilli(excluded.earliestMillis())
                        .plus(TIME_TOLERANCE)
                        .isBefore(time);
    }

    private void apply(Change change) throws IOException {
        Moment moment = change.moment();
        try {
            if (!change.isMark()) {
                database.applyWithoutResult(moment.index(), change.command());
            }
        } catch (MalformedCommand unknown) {
            throw stopsShort(
                    "entry %d is unknown to this version of Jangada (%s)"
                            .formatted(moment.index(), unknown.getMessage()));
        }
        long revision = database.store().revision();
        if (revision != moment.revision()) {
            throw stopsShort(
                    "entry %d leads to revision %d, but was recorded with revision %d"
                            .formatted(moment.index(), revision, moment.revision()));
        }
        reached = moment;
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

    private void requireEnd(List<FullBackup> fulls, ChangeFiles changes) throws IOException {
        String later = nextFileAfterGap(fulls, changes);
        boolean isReached = point.isReachedBy(reached);
        if (later != null) {
            String gap =
                    "the changes between entry %d and %s are missing"
                            .formatted(reached.index(), timeline.locate(later));
            if (!isReached) {
                throw stopsShort(gap);
            }
            warnings.accept(
                    gap + "; they may include changes of users, roles or leases at this revision");
        } else if (!isReached && !(point instanceof RestorePoint.Latest)) {
            throw stopsShort("the backup has nothing newer");
        }
    }

    private @Nullable String nextFileAfterGap(List<FullBackup> fulls, ChangeFiles changes) {
        ChangeFile file = changes.firstBeyond(reached.index());
        return fulls.stream()
                .filter(full -> full.moment().index() > reached.index())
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
