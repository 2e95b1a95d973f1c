package io.jangada.backup.archive.spool;

import io.jangada.backup.archive.timeline.Change;
import io.jangada.backup.archive.timeline.ChangeReader;
import io.jangada.backup.archive.timeline.ChangeWriter;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * The newest commands that this member has applied, in a bounded ring of files on its own disk.
 * Every member keeps one, so a new leader has what its predecessor did not upload. No change is
 * fsynced: a spool that has lost changes costs a full backup, and never a wrong one.
 *
 * <p>The apply thread writes. Any thread may call {@link #coverage} and {@link #readAfter}.
 */
public final class ChangeSpool implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ChangeSpool.class.getName());
    private static final int FILE_BYTES_MAX = 4 << 20;
    private static final int FILES_MIN = 2;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long RETRY_MILLIS = 10_000;

    /** The spool takes at most this fraction of the space that would otherwise be free. */
    private static final int FREE_SPACE_DIVISOR = 8;

    /**
     * The spool has every command from the entry after {@code afterIndex} up to {@code lastIndex}.
     *
     * @param files the index that each file follows, in ascending order
     */
    public record Coverage(long afterIndex, long lastIndex, List<Long> files) {}

    private final SpoolDisk disk;
    private final Lineage lineage;
    private final long clusterId;
    private final long bytesMax;
    private final InstantSource wallClock;
    private volatile Coverage coverage = new Coverage(0, 0, List.of());

    private volatile long caughtUpMillis;

    private List<Long> files = List.of();
    private @Nullable OutputStream out;
    private @Nullable ChangeWriter writer;
    private long fileBytes;
    private long lastIndex;
    private long failedAtMillis;

    /** Whether the store may have skipped entries since the last call. */
    private boolean interrupted;

    /**
     * What an earlier run has recorded beyond {@link #lastIndex}, up to {@link #recordedIndex}. The
     * log may have lost those entries, so each counts only once it is applied again.
     */
    private @Nullable SpoolCursor unconfirmed;

    private long recordedIndex;

    /**
     * Opens the spool that an earlier run has left, if it leads up to the store.
     *
     * @param storedIndex the last entry that the store holds
     */
    public ChangeSpool(
            SpoolDisk disk,
            long clusterId,
            long bytesMax,
            long storedIndex,
            InstantSource wallClock) {
        this.disk = disk;
        this.lineage = new Lineage(disk, wallClock);
        this.clusterId = clusterId;
        this.bytesMax = bytesMax;
        this.wallClock = wallClock;
        try {
            files = listFiles(disk);
        } catch (IOException _) {
            // The first write creates the directory, or reports why it cannot.
        }
        lastIndex = storedIndex;
        recordedIndex = files.isEmpty() ? -1 : findLastIndex(files.getLast());
        if (recordedIndex < storedIndex || storedIndex < files.getFirst()) {
            clear();
        } else if (recordedIndex > storedIndex) {
            Coverage recorded = new Coverage(files.getFirst(), recordedIndex, files);
            unconfirmed = new SpoolCursor(disk, clusterId, recorded, storedIndex);
        }
        publish();
    }

    private static List<Long> listFiles(SpoolDisk disk) throws IOException {
        return disk.list().stream()
                .filter(name -> name.matches("0\\d{18}"))
                .map(Long::valueOf)
                .sorted()
                .toList();
    }

    private long findLastIndex(long file) {
        long found = -1;
        try (ChangeReader reader =
                new ChangeReader(disk.read(Timeline.padded(file)), clusterId, file)) {
            found = file;
            while (true) {
                found = reader.next().moment().index();
            }
        } catch (IOException _) {
            return found; // The end of the file, or a torn record.
        }
    }

    /** Records a command. One that the spool has from before a restart keeps its first time. */
    public void append(long index, long revision, Bytes command) {
        if (interrupted) {
            skipTo(index - 1);
        }
        write(index, revision, command);
    }

    /**
     * Ends a batch. Call it before the store commits, so that the spool of a killed process is not
     * behind its store.
     */
    public void commit(long index, long revision) {
        if (interrupted) {
            skipTo(index);
        }
        write(index, revision, Bytes.EMPTY);
        try {
            if (out != null) {
                out.flush();
            }
        } catch (IOException failed) {
            giveUp(failed);
        }
        publish();
    }

    /** Says that the member has applied all that was committed before this time. Any thread. */
    public void onCaughtUpTo(long timeMillis) {
        caughtUpMillis = timeMillis;
    }

    /** Says that the store was replaced by one of an unknown position. */
    public void interrupt() {
        interrupted = true;
    }

    private void skipTo(long index) {
        interrupted = false;
        if (index > lastIndex) {
            lastIndex = index;
            clear();
        }
    }

    private void write(long index, long revision, Bytes command) {
        if (index <= lastIndex) {
            return;
        }
        long nowMillis = wallClock.millis();
        Change change = new Change(new Moment(index, revision, nowMillis), caughtUpMillis, command);
        if (unconfirmed != null) {
            confirm(unconfirmed, change);
            if (index == lastIndex) {
                return;
            }
        }
        try {
            ChangeWriter current = writer;
            if (current != null || Math.abs(nowMillis - failedAtMillis) >= RETRY_MILLIS) {
                if (current == null || fileBytes >= Math.min(FILE_BYTES_MAX, bytesMax / 8)) {
                    current = startFile();
                }
                current.write(change);
                fileBytes += ChangeWriter.encodedBytes(change);
            }
        } catch (IOException failed) {
            giveUp(failed);
        }
        lastIndex = index;
    }

    /** Advances over what the earlier run has recorded up to the change, or else discards it. */
    private void confirm(SpoolCursor recorded, Change change) {
        try {
            if (recorded.compare(change) == HistoryMatch.DIFFERENT) {
                LOG.log(
                        Level.WARNING,
                        "the log up to entry %d differs from what this member applied before its restart"
                                .formatted(change.moment().index()));
                lineage.markRewritten();
                clear();
                return;
            }
            lastIndex = Math.min(change.moment().index(), recordedIndex);
            if (lastIndex == recordedIndex) {
                closeUnconfirmed();
            }
        } catch (IOException _) {
            clear();
        }
    }

    private void closeUnconfirmed() {
        if (unconfirmed != null) {
            unconfirmed.close();
            unconfirmed = null;
        }
    }

    private ChangeWriter startFile() throws IOException {
        if (out != null) {
            out.close();
        }
        List<Long> kept = new ArrayList<>(files);
        kept.remove(Long.valueOf(lastIndex));
        kept.add(lastIndex);
        out = new BufferedOutputStream(disk.create(Timeline.padded(lastIndex)), BUFFER_BYTES);
        writer = new ChangeWriter(out, clusterId, lastIndex);
        fileBytes = 0;
        long used = kept.stream().mapToLong(this::chargedBytes).sum();
        long limit = Math.min(bytesMax, (used + disk.usableBytes()) / FREE_SPACE_DIVISOR);
        while (used > limit && kept.size() > FILES_MIN) {
            used -= chargedBytes(kept.getFirst());
            disk.delete(Timeline.padded(kept.removeFirst()));
        }
        files = List.copyOf(kept);
        return writer;
    }

    /** Each start begins a file, so a minimum bounds their number. */
    private long chargedBytes(long file) {
        return Math.max(bytesMax >> 12, disk.size(Timeline.padded(file)));
    }

    private void giveUp(IOException failure) {
        LOG.log(
                Level.WARNING,
                "cannot record changes for the continuous backup in %s: %s; trying again in %d s"
                        .formatted(disk, failure.getMessage(), RETRY_MILLIS / 1000));
        failedAtMillis = wallClock.millis();
        clear();
    }

    private void clear() {
        close();
        files = List.of();
        delete(disk);
    }

    /** Frees the disk space of a spool that is not open. */
    public static void delete(SpoolDisk disk) {
        try {
            deleteFiles(disk);
        } catch (IOException _) {
            // A reader will notice that a file does not lead up to the next.
        }
    }

    /**
     * Tells a spool that is not open that its member's log is about to lose entries. The member
     * then continues no timeline without new proof.
     */
    public static void markRewritten(SpoolDisk disk, InstantSource wallClock) throws IOException {
        new Lineage(disk, wallClock).markRewritten();
        deleteFiles(disk);
    }

    private static void deleteFiles(SpoolDisk disk) throws IOException {
        List<Long> found = listFiles(disk);
        for (long file : found) {
            disk.delete(Timeline.padded(file));
        }
        if (!found.isEmpty()) {
            disk.sync(); // A power cut must not bring back the changes of another history.
        }
    }

    private void publish() {
        coverage = new Coverage(files.isEmpty() ? lastIndex : files.getFirst(), lastIndex, files);
    }

    public Coverage coverage() {
        return coverage;
    }

    /**
     * The response to a peer's {@code BackupSource#fetchPeerLineages}. Any thread; never blocks.
     */
    public Bytes encodeLineage() {
        return lineage.encode();
    }

    public Lineage lineage() {
        return lineage;
    }

    /** Whether this member's history cannot have had that revision at that entry. */
    public boolean contradicts(long index, long revision) {
        Coverage covered = coverage;
        if (index > covered.lastIndex()) {
            return true;
        }
        try (SpoolCursor cursor = readAfter(Math.max(index - 1, covered.afterIndex()))) {
            Change own = cursor.next();
            return own != null
                    && (own.moment().index() == index
                            ? own.moment().revision() != revision
                            : own.moment().revision() < revision && !own.endsTimeline());
        } catch (IOException _) {
            return false;
        }
    }

    /** Whether the spool shows that the store got another history between these entries. */
    public boolean endsTimeline(long afterIndex, long index) {
        try (SpoolCursor cursor = readAfter(Math.max(afterIndex, coverage.afterIndex()))) {
            for (Change change = cursor.next();
                    change != null && change.moment().index() <= index;
                    change = cursor.next()) {
                if (change.endsTimeline()) {
                    return true;
                }
            }
        } catch (IOException _) {
            // As for a member that has received a snapshot, only a lower revision shows it then.
        }
        return false;
    }

    /** Reads the changes after that entry, as far as they are committed now. */
    public SpoolCursor readAfter(long index) {
        return new SpoolCursor(disk, clusterId, coverage, index);
    }

    /** Call it when the apply thread has ended. */
    @Override
    public void close() {
        closeUnconfirmed();
        OutputStream open = out;
        out = null;
        writer = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException _) {
            // Every committed change was flushed before.
        }
    }
}
