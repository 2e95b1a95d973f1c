package io.jangada.node.internal.snapshot;

import io.jangada.node.SnapshotPolicy;
import io.jangada.node.internal.apply.SnapshotTrigger;
import io.jangada.node.internal.disk.SparseDisk;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

/**
 * Decides on snapshots and log compaction by the space that the write-ahead log (WAL) occupies on
 * this member's disk.
 *
 * <p>{@link SnapshotTrigger} counts payload bytes, which are the same on all members. The WAL pads
 * each batch to a block, so small entries written one at a time take many times their payload. This
 * class covers that difference, and frees segments early when the disk is nearly full. Owned by the
 * driver.
 */
final class DiskSpacePolicy {
    /** A smaller WAL is not worth a snapshot: this is about fifty padded batches. */
    private static final long JOURNAL_BYTES_MIN = 256 << 10;

    /** A snapshot that did not succeed is requested again after this time. */
    private static final long RETRY_NANOS = 60_000_000_000L;

    /** The pause before a retry when the disk has gained free space since the last request. */
    private static final long EARLY_RETRY_NANOS = 1_000_000_000L;

    private final SnapshotPolicy policy;
    private final WriteAheadLog wal;
    private final LogRetention retention;
    private final boolean durable;

    /** Null unless the member shares its disk with the other groups of a host. */
    private final @Nullable HostedLogTrimmer trimmer;

    /** The snapshot index, the time and the free space at the last request. */
    private long attemptIndex = -1;

    private long attemptNanos;
    private long attemptUsableBytes;

    DiskSpacePolicy(
            SnapshotContext context, LogRetention retention, boolean durable, long nowNanos) {
        this.durable = durable;
        this.policy = context.config().snapshots();
        this.wal = context.wal();
        this.retention = retention;
        this.trimmer =
                wal.disk() instanceof SparseDisk shared
                        ? new HostedLogTrimmer(shared, context, retention, nowNanos)
                        : null;
    }

    /** Call it before the other decisions of a tick. */
    void update(long nowNanos, Status status, long stateBytes) {
        if (trimmer != null) {
            trimmer.update(nowNanos, status, stateBytes, durable);
        }
    }

    /** The time until a tick may have work, although no entry is applied. */
    long nanosUntilDue(Status status, long estimatedBytes) {
        if (isSnapshotNeeded(status.snapshotIndex(), status.lastApplied(), estimatedBytes)) {
            return SnapshotSaver.RETRY_NANOS;
        }
        return trimmer == null ? Long.MAX_VALUE : trimmer.nanosUntilDue(status);
    }

    /**
     * Whether the disk is full, or may have no room for a snapshot once another segment is written.
     * That segment takes its own size, and its entries may add as much to the snapshot.
     */
    boolean isSpaceLow(long estimatedBytes) {
        return wal.isDiskFull()
                || wal.usableBytes() - 2 * wal.limits().segmentBytes() < estimatedBytes;
    }

    /**
     * The index up to which the log should be compacted now in order to delete segments; 0 if all
     * segments stay. When space is low, no segment is kept for followers that lag.
     */
    long compactionIndex(long snapshotIndex, long estimatedBytes) {
        boolean keepsNoLog =
                isSpaceLow(estimatedBytes) || (trimmer != null && trimmer.keepsNoLog());
        long keepBytes = keepsNoLog ? 0 : policy.keepBytes();
        return wal.segmentBoundary(wal.indexBefore(snapshotIndex, keepBytes));
    }

    /**
     * Returns true if the caller should request a snapshot now, and records that request.
     *
     * @param estimatedBytes the state machine's estimate of the size of a new snapshot
     * @param snapshotBytes the size of the newest snapshot, 0 without one
     */
    boolean claimSnapshot(long nowNanos, Status status, long estimatedBytes, long snapshotBytes) {
        long snapshotIndex = status.snapshotIndex();
        long applied = status.lastApplied();
        if (!isSnapshotNeeded(snapshotIndex, applied, estimatedBytes)
                && (trimmer == null || !trimmer.needsSnapshot())) {
            return false;
        }
        long usableBytes = wal.usableBytes();
        boolean retry = snapshotIndex == attemptIndex;
        long elapsed = nowNanos - attemptNanos;
        boolean overdue = retry && elapsed >= RETRY_NANOS;
        boolean moreSpace = elapsed >= EARLY_RETRY_NANOS && usableBytes > attemptUsableBytes;
        // A state machine may count its overhead in memory, so the payload limits its estimate.
        long payloadBytes =
                retention.bytesAfter(snapshotIndex)
                        - (applied - snapshotIndex) * SnapshotTrigger.ENTRY_OVERHEAD_BYTES;
        boolean fits = usableBytes >= Math.min(estimatedBytes, snapshotBytes + payloadBytes);
        if (retry && !overdue && !(moreSpace && fits)) {
            return false;
        }
        attemptIndex = snapshotIndex;
        attemptNanos = nowNanos;
        attemptUsableBytes = usableBytes;
        // A snapshot that does not fit fills the disk for other programs until it fails. The size
        // is only an estimate, so the member still tries once per retry interval.
        return fits || overdue;
    }

    private boolean isSnapshotNeeded(long snapshotIndex, long applied, long estimatedBytes) {
        if (applied <= snapshotIndex) {
            return false;
        }
        if (isSpaceLow(estimatedBytes)
                && wal.segmentBoundary(applied) > wal.segmentBoundary(snapshotIndex)) {
            return true;
        }
        long diskBytes = wal.bytesBetween(snapshotIndex, applied);
        // If payload makes up most of the WAL, the snapshot trigger fires soon. Waiting for it
        // avoids two snapshots in a row, and gives all members a snapshot of the same index.
        return diskBytes
                        >= Math.max(
                                SnapshotTrigger.intervalBytes(policy, durable), JOURNAL_BYTES_MIN)
                && retention.bytesAfter(snapshotIndex) < diskBytes - diskBytes / 4;
    }
}
