package io.jangada.bench.scenario;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Polls the members' directories to detect when a snapshot is being written. The next {@value
 * #AFTER_SECONDS} s count as part of the snapshot, to include follow-up work such as log
 * compaction.
 *
 * <p>Its own thread writes the volatile fields, and other threads read them.
 */
final class SnapshotFileMonitor implements AutoCloseable {
    private static final int AFTER_SECONDS = 1;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final List<Path> directories;
    private volatile boolean inProgress;
    private volatile SnapshotTotals totals = new SnapshotTotals(0, 0, 0, 0);
    private volatile boolean closed;

    /** Totals since the start. */
    record SnapshotTotals(
            int snapshots, double busySeconds, double quietSeconds, long largestBytes) {}

    SnapshotFileMonitor(List<Path> directories) {
        this.directories = directories;
        Thread.ofPlatform().name("snapshot-monitor").daemon().start(this::poll);
    }

    /** Returns whether a member is writing a snapshot or has just finished one. */
    boolean isInProgress() {
        return inProgress;
    }

    SnapshotTotals totals() {
        return totals;
    }

    /** Waits until no snapshot is in progress. */
    void awaitQuiet() {
        do {
            LockSupport.parkNanos(POLL_NANOS * 4);
        } while (inProgress);
    }

    private void poll() {
        long before = System.nanoTime();
        long last = before - TimeUnit.SECONDS.toNanos(AFTER_SECONDS);
        while (!closed) {
            LockSupport.parkNanos(POLL_NANOS);
            boolean written = hasPartialFile();
            long now = System.nanoTime();
            last = written ? now : last;
            boolean active = now - last < TimeUnit.SECONDS.toNanos(AFTER_SECONDS);
            SnapshotTotals previous = totals;
            double passed = (now - before) / 1e9;
            totals =
                    new SnapshotTotals(
                            previous.snapshots + (active && !inProgress ? 1 : 0),
                            previous.busySeconds + (inProgress ? passed : 0),
                            previous.quietSeconds + (inProgress ? 0 : passed),
                            Math.max(previous.largestBytes, largestSnapshotBytes()));
            inProgress = active;
            before = now;
        }
    }

    private boolean hasPartialFile() {
        for (Path directory : directories) {
            try (DirectoryStream<Path> parts =
                    Files.newDirectoryStream(directory, "snapshot-*.part")) {
                if (parts.iterator().hasNext()) {
                    return true;
                }
            } catch (IOException notYet) {
                // The member has not created its directory yet.
            }
        }
        return false;
    }

    private long largestSnapshotBytes() {
        long largest = 0;
        for (Path directory : directories) {
            try (DirectoryStream<Path> snapshots =
                    Files.newDirectoryStream(directory, "snapshot-*")) {
                for (Path snapshot : snapshots) {
                    largest = Math.max(largest, size(snapshot));
                }
            } catch (IOException notYet) {
                // The member has not created its directory yet.
            }
        }
        return largest;
    }

    private static long size(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException _) {
            return 0; // removed or renamed meanwhile
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
