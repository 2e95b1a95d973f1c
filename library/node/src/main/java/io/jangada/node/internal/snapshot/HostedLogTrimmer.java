package io.jangada.node.internal.snapshot;

import io.jangada.node.internal.disk.SparseDisk;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.raft.Status;

/**
 * Keeps the log of one of a host's many groups in proportion to its state. Each batch takes a block
 * and a sector, and only whole segments are deleted, so a few bytes of state could hold megabytes
 * of log. The member therefore <em>trims</em> it: it seals the active segment, takes a snapshot,
 * and deletes that segment. Owned by the driver.
 */
final class HostedLogTrimmer {
    /** Even on a full disk, less log is not worth a segment's fsyncs. */
    private static final long BYTES_MIN = 32 << 10;

    /**
     * While the disk has room, a trim needs so much log, and follows the last snapshot by a minute.
     */
    private static final long UNHURRIED_BYTES_MIN = 256 << 10;

    private static final long UNHURRIED_NANOS = 60_000_000_000L;
    private static final long SEAL_POLL_NANOS = 200_000_000L;

    private final SparseDisk disk;
    private final WriteAheadLog wal;
    private final LogRetention retention;
    private final long keepBytes;

    private long snapshotIndex;
    private long snapshotAtNanos;
    private long sealedAtIndex;
    private boolean sealing;

    // What the last update has found.
    private boolean keepsNoLog;
    private boolean needsSnapshot;
    private long nanosUntilTrim = Long.MAX_VALUE;

    HostedLogTrimmer(
            SparseDisk disk, SnapshotContext context, LogRetention retention, long nowNanos) {
        this.disk = disk;
        this.wal = context.wal();
        this.retention = retention;
        this.keepBytes = context.config().snapshots().keepBytes();
        this.snapshotAtNanos = nowNanos;
    }

    /**
     * Seals the active segment if that is due.
     *
     * @param stateBytes the size of a snapshot, as far as it is known
     * @param durable whether the member's snapshots are checkpoints, whose size says nothing about
     *     what a follower would have to download
     */
    void update(long nowNanos, Status status, long stateBytes, boolean durable) {
        sealing = wal.isSealRequested();
        if (status.snapshotIndex() != snapshotIndex) {
            snapshotIndex = status.snapshotIndex();
            snapshotAtNanos = nowNanos;
        }
        long applied = status.lastApplied();
        long first = wal.segmentBoundary(Math.min(snapshotIndex, applied));
        long logBytes = wal.bytesBetween(first, applied);
        boolean crowds = wal.bytes() >= Math.max(BYTES_MIN, disk.logShareBytes());
        // A follower catches up faster from a snapshot that is smaller than the log kept for it.
        keepsNoLog = crowds || (!durable && stateBytes < keepBytes);
        nanosUntilTrim =
                keepsNoLog
                        ? nanosUntilTrim(nowNanos, logBytes, stateBytes, crowds)
                        : Long.MAX_VALUE;
        long active = wal.segmentBoundary(status.lastLogIndex());
        boolean isCovered =
                snapshotIndex > active && wal.bytesBetween(active, snapshotIndex) >= BYTES_MIN;
        boolean isDue = nanosUntilTrim == 0;
        needsSnapshot = isDue && wal.segmentBoundary(applied) > first;
        if (keepsNoLog
                && (isCovered || (isDue && active == first))
                && status.lastLogIndex() > sealedAtIndex) {
            sealedAtIndex = status.lastLogIndex();
            sealing = true;
            wal.requestSeal();
        }
    }

    private long nanosUntilTrim(long nowNanos, long logBytes, long stateBytes, boolean crowds) {
        if (logBytes < Math.max(BYTES_MIN, stateBytes)) {
            return Long.MAX_VALUE;
        }
        if (crowds) {
            return 0;
        }
        // The snapshot trigger takes care of a log that is mostly payload.
        boolean isPadding = retention.bytesAfter(snapshotIndex) < logBytes / 2;
        return isPadding && logBytes >= UNHURRIED_BYTES_MIN
                ? Math.max(0, UNHURRIED_NANOS - (nowNanos - snapshotAtNanos))
                : Long.MAX_VALUE;
    }

    /** Whether no segment is kept for followers that lag. */
    boolean keepsNoLog() {
        return keepsNoLog;
    }

    boolean needsSnapshot() {
        return needsSnapshot;
    }

    /** The time until the next {@link #update} may have work, although no entry is applied. */
    long nanosUntilDue(Status status) {
        if (sealing || status.snapshotIndex() != snapshotIndex) {
            return SEAL_POLL_NANOS;
        }
        // A state machine may have no snapshots, so a trim that is due can stay so.
        return nanosUntilTrim == 0 ? UNHURRIED_NANOS : nanosUntilTrim;
    }
}
