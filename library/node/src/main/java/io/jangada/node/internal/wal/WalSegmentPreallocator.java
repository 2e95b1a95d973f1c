package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.DirectoryChanges;
import io.jangada.node.internal.disk.NoSpaceBackoff;
import io.jangada.node.internal.disk.SparseDisk;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Preallocates segment files so that the appender never waits to switch segments. Runs on {@link
 * Lane#PREPARE}.
 *
 * <p>It keeps one segment ready (zero-filled, fsynced, renamed and registered in the identity file)
 * and a second in reserve, which lets recovery run on a full disk. Running out of space here is
 * survivable, because nothing depends on these files yet. Any other error fails the WAL.
 *
 * <p>The atomic reference hands the ready segment to the append lane.
 */
public final class WalSegmentPreallocator {
    public static final String TMP_FILE = "spare.tmp";

    private final WalContext wal;
    private final @Nullable SparseDisk sparse;
    private final NoSpaceBackoff backoff;
    private final AtomicReference<@Nullable WalSegment> ready = new AtomicReference<>();

    /** Becomes the ready segment once a later one exists, so that segments are used in order. */
    private @Nullable WalSegment reserve;

    private long nextNumber;

    /** The segment whose file is durable, while the identity file has yet to name it. */
    private @Nullable WalSegment unregistered;

    private volatile long usableBytes = Long.MAX_VALUE;
    private volatile long checkedAtNanos;

    WalSegmentPreallocator(WalContext wal) {
        this.wal = wal;
        this.backoff = wal.newBackoff();
        this.sparse = wal.disk() instanceof SparseDisk disk ? disk : null;
        if (sparse != null) {
            sparse.setFailureSignal(() -> wal.listener().due(Lane.PREPARE));
            sparse.setRoomSignal(() -> wal.listener().due(Lane.APPEND));
        }
        OpenedWal.Resumed resumed = wal.opened().resumed();
        this.ready.set(resumed == null ? null : resumed.ready());
        this.reserve = wal.opened().reserve();
        WalSegment highest = reserve == null ? wal.opened().segment() : reserve;
        this.nextNumber = highest.number + 1;
        this.checkedAtNanos = wal.clock().now(); // Recovery has just checked the lock.
    }

    /** Takes the ready segment, or returns null. Called by the append lane. */
    @Nullable WalSegment take() {
        WalSegment segment = ready.getAndSet(null);
        wal.listener().due(Lane.PREPARE);
        return segment;
    }

    boolean hasReadySegment() {
        return ready.get() != null;
    }

    public boolean isDiskFull() {
        return backoff.isRefused() || (sparse != null && sparse.isSpaceLow());
    }

    /** Whether the disk has no blocks for the holes of a sparse segment. */
    boolean isSpaceExhausted() {
        return sparse != null && sparse.isSpaceExhausted();
    }

    /** The nanoseconds since the next segment last failed to fit; 0 while it does not fit. */
    long nanosWithRoom() {
        return backoff.nanosWithRoom();
    }

    /** The free space of the disk at the last {@link #checkDisk}. */
    public long usableBytes() {
        return usableBytes;
    }

    /** Segments were deleted, so the next turn tries a full disk again without a pause. */
    public void retryNow() {
        backoff.retryNow();
    }

    /** Does one step; {@code durable} is the last fsynced record ordinal. */
    public boolean doWork(long durable) {
        if (!checkDisk() || ready.get() != null || backoff.nanosUntilRetry() > 0) {
            return false;
        }
        WalSegment segment =
                unregistered == null ? new WalSegment(nextNumber, wal.limits()) : unregistered;
        try {
            if (unregistered == null) {
                create(segment);
                unregistered = segment;
            }
            // Register the segment before its first use, so that recovery notices if it goes
            // missing.
            wal.opened().identity().registerSegment(segment.number, durable);
        } catch (Disk.NoSpace full) {
            backoff.onRefused();
            return false;
        } catch (IOException failure) {
            wal.fail("preallocating " + segment.file + " failed", failure);
            return false;
        }
        backoff.onSucceeded();
        unregistered = null;
        nextNumber++;
        if (reserve != null) {
            ready.set(reserve);
            wal.listener().due(Lane.APPEND);
        }
        reserve = segment;
        return true;
    }

    /** Measures the free space, and returns whether the WAL may still write. Any lane. */
    private boolean checkDisk() {
        usableBytes = wal.disk().usableBytes();
        IOException failure = sparse == null ? null : sparse.failure();
        if (failure != null) {
            wal.fail("the disk failed", failure);
        }
        if (wal.hasFailed() || !checkLock()) {
            return false;
        }
        checkedAtNanos = wal.clock().now();
        return true;
    }

    /**
     * Whether the WAL may still write. A lane that writes makes the check that a sleeping prepare
     * lane has left out.
     */
    boolean mayWrite() {
        return wal.clock().now() - checkedAtNanos <= WalLanes.POLL_NANOS
                ? !wal.hasFailed()
                : checkDisk();
    }

    /** Two writers would lose acknowledged entries. */
    private boolean checkLock() {
        try {
            wal.disk().requireLock();
            return true;
        } catch (IOException lost) {
            wal.fail("lock: this member no longer holds the lock on its directory", lost);
            return false;
        }
    }

    /** Creates the segment's file durably. Each attempt starts from nothing. */
    private void create(WalSegment segment) throws IOException {
        try {
            segment.create(wal.disk(), TMP_FILE, wal.storageId());
            DirectoryChanges.publish(wal.disk(), TMP_FILE, segment.file);
        } catch (Disk.NoSpace full) {
            deletePartialSpare(wal.disk());
            throw full;
        }
    }

    /** Deletes a half-preallocated segment, whose space may be needed on a full disk. */
    public static void deletePartialSpare(Disk disk) throws IOException {
        if (disk.exists(TMP_FILE)) {
            disk.delete(TMP_FILE);
        }
    }
}
