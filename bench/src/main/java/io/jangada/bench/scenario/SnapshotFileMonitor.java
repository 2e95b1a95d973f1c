package io.jangada.bench.scenario;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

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
            List<File> files = snapshotFiles();
            boolean written = files.stream().anyMatch(file -> file.getName().endsWith(".part"));
            long now = System.nanoTime();
            last = written ? now : last;
            boolean active = now - last < TimeUnit.SECONDS.toNanos(AFTER_SECONDS);
            // The length of a file that was removed or renamed meanwhile is 0.
            long largest = files.stream().mapToLong(File::length).max().orElse(0);
            SnapshotTotals previous = totals;
            double passed = (now - before) / 1e9;
            totals =
                    new SnapshotTotals(
                            previous.snapshots + (active && !inProgress ? 1 : 0),
                            previous.busySeconds + (inProgress ? passed : 0),
                            previous.quietSeconds + (inProgress ? 0 : passed),
                            Math.max(previous.largestBytes, largest));
            inProgress = active;
            before = now;
        }
    }

    /** Skips a directory that its member has not created yet. */
    private List<File> snapshotFiles() {
        return directories.stream()
                .flatMap(directory -> Stream.ofNullable(directory.toFile().listFiles()))
                .flatMap(Stream::of)
                .filter(file -> file.getName().startsWith("snapshot-"))
                .toList();
    }

    @Override
    public void close() {
        closed = true;
    }
}
