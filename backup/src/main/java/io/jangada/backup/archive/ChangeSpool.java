package io.jangada.backup.archive;

import io.jangada.node.storage.FileDisk;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The newest commands that this member has applied, in a bounded ring of files on its own disk.
 * Every member keeps one, so a new leader has what its predecessor did not upload. Nothing is
 * fsynced: a spool that has lost changes costs a full backup, and never a wrong one.
 *
 * <p>The apply thread writes. Any thread may call {@link #coverage} and {@link #read}.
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
    record Coverage(long afterIndex, long lastIndex, List<Long> files) {
        boolean continues(long index) {
            return afterIndex <= index;
        }
    }

    /** Receives changes in order, until it returns false. */
    interface Visitor {
        boolean visit(Change change) throws IOException;
    }

    private final Path directory;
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
     * Opens the spool that an earlier run has left, if it leads up to the store.
     *
     * @param storedIndex the last entry that the store holds
     */
    public ChangeSpool(
            Path directory,
            long clusterId,
            long bytesMax,
            long storedIndex,
            InstantSource wallClock) {
        this.directory = directory;
        this.clusterId = clusterId;
        this.bytesMax = bytesMax;
        this.wallClock = wallClock;
        try (Stream<Path> found = Files.list(directory)) {
            files =
                    found.map(file -> file.getFileName().toString())
                            .filter(name -> name.matches("0\\d{18}"))
                            .map(Long::valueOf)
                            .sorted()
                            .toList();
        } catch (IOException _) {
            // The first write creates the directory, or reports why it cannot.
        }
        lastIndex = files.isEmpty() ? -1 : findLastIndex(files.getLast());
        skipTo(storedIndex);
        publish();
    }

    private long findLastIndex(long file) {
        long found = -1;
        try (ChangeReader reader = open(file)) {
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
        try {
            ChangeWriter current = writer;
            if (current != null || Math.abs(nowMillis - failedAtMillis) >= RETRY_MILLIS) {
                if (current == null || fileBytes >= Math.min(FILE_BYTES_MAX, bytesMax / 8)) {
                    current = startFile();
                }
                Change change =
                        new Change(new Moment(index, revision, nowMillis), caughtUpMillis, command);
                current.write(change);
                fileBytes += ChangeWriter.encodedBytes(change);
            }
        } catch (IOException failed) {
            giveUp(failed);
        }
        lastIndex = index;
    }

    private ChangeWriter startFile() throws IOException {
        if (out != null) {
            out.close();
        }
        if (!Files.isDirectory(directory)) {
            FileDisk.create(directory.toAbsolutePath()); // Only its owner can enter it.
        }
        List<Long> kept = new ArrayList<>(files);
        kept.remove(Long.valueOf(lastIndex));
        kept.add(lastIndex);
        // A stream, unlike a channel, is not closed by an interrupt.
        out =
                new BufferedOutputStream(
                        new FileOutputStream(path(lastIndex).toFile()), BUFFER_BYTES);
        writer = new ChangeWriter(out, clusterId, lastIndex);
        fileBytes = 0;
        long used = kept.stream().mapToLong(this::chargedBytes).sum();
        long limit =
                Math.min(
                        bytesMax,
                        (used + directory.toFile().getUsableSpace()) / FREE_SPACE_DIVISOR);
        while (used > limit && kept.size() > FILES_MIN) {
            used -= chargedBytes(kept.getFirst());
            Files.deleteIfExists(path(kept.removeFirst()));
        }
        files = List.copyOf(kept);
        return writer;
    }

    /** Each start begins a file, so a minimum bounds their number. */
    private long chargedBytes(long file) {
        return Math.max(bytesMax >> 12, path(file).toFile().length());
    }

    private void giveUp(IOException failure) {
        LOG.log(
                Level.WARNING,
                "cannot record changes for the continuous backup in %s: %s; trying again in %d s"
                        .formatted(directory, failure.getMessage(), RETRY_MILLIS / 1000));
        failedAtMillis = wallClock.millis();
        clear();
    }

    private void clear() {
        close();
        files = List.of();
        delete(directory);
    }

    /** Frees the disk space of a spool that is not open. */
    public static void delete(Path directory) {
        try (Stream<Path> found = Files.list(directory)) {
            for (Path file : found.toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException _) {
            // There is none, or a reader will notice that a file does not lead up to the next.
        }
    }

    private void publish() {
        coverage = new Coverage(files.isEmpty() ? lastIndex : files.getFirst(), lastIndex, files);
    }

    Coverage coverage() {
        return coverage;
    }

    /**
     * Visits the changes after {@code afterIndex}, as far as they are committed.
     *
     * @throws IOException if the spool has lost any of them
     */
    void read(long afterIndex, Visitor visitor) throws IOException {
        Coverage covered = coverage;
        if (!covered.continues(afterIndex)) {
            throw new IOException(
                    "this member no longer has the changes after entry " + afterIndex);
        }
        List<Long> starts = covered.files();
        for (int i = 0; i < starts.size(); i++) {
            long end = i + 1 < starts.size() ? starts.get(i + 1) : covered.lastIndex();
            if (end > afterIndex && !readFile(starts.get(i), afterIndex, end, visitor)) {
                return;
            }
        }
    }

    private boolean readFile(long file, long afterIndex, long end, Visitor visitor)
            throws IOException {
        try (ChangeReader reader = open(file)) {
            while (reader.lastIndex() < end) {
                Change change = reader.next();
                if (change.moment().index() > afterIndex && !visitor.visit(change)) {
                    return false;
                }
            }
            return true;
        }
    }

    private ChangeReader open(long file) throws IOException {
        return new ChangeReader(new FileInputStream(path(file).toFile()), clusterId, file);
    }

    private Path path(long file) {
        return directory.resolve(Timeline.padded(file));
    }

    /** Call it when the apply thread has ended. */
    @Override
    public void close() {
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
