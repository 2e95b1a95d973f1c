package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.DirectoryChanges;
import io.jangada.node.internal.disk.NoSpaceBackoff;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Compacts the write-ahead log by deleting the segments that a snapshot covers. Runs on {@link
 * Lane#PREPARE}.
 *
 * <p>It first records the new start of the log durably in the identity file and then deletes one
 * file per step, so recovery knows that files left by a crash are obsolete. A step that finds the
 * disk full is repeated later.
 *
 * <p>The atomic and volatile fields carry requests from the Raft thread and the append lane.
 */
public final class WalCompactor {
    private final WalContext wal;
    private final VoteFile votes;
    private final NoSpaceBackoff backoff;
    private final AtomicReference<@Nullable CompactionRequest> pending = new AtomicReference<>();
    private final ArrayDeque<String> filesToDelete = new ArrayDeque<>();
    private volatile boolean upgradeRequested;
    private volatile boolean formatUpgraded;

    /**
     * After a resumed start, the name of the snapshot that a new base relies on may not be durable.
     */
    private boolean owesDirectorySync;

    WalCompactor(WalContext wal, VoteFile votes) {
        this.wal = wal;
        this.votes = votes;
        this.backoff = wal.newBackoff();
        this.formatUpgraded = wal.opened().identity().content().base() != null;
        this.owesDirectorySync = wal.opened().resumed() != null;
    }

    /**
     * A request to compact up to index {@code upTo} once append number {@code write} is durable.
     */
    private record CompactionRequest(long write, long upTo) {}

    /**
     * Called on the Raft thread. Compaction waits for append number {@code write}, so that it sees
     * every truncation queued before.
     */
    public void compact(long write, long upTo) {
        pending.set(new CompactionRequest(write, upTo));
        wal.listener().due(Lane.PREPARE);
    }

    /**
     * Whether a request can run now that append {@code persisted} is durable. Called by the append
     * lane.
     */
    boolean isReadyAfter(long persisted) {
        CompactionRequest request = pending.get();
        return request != null && request.write <= persisted;
    }

    /**
     * Returns whether the identity file has format 2 or later, which locks out versions that do not
     * know the RESET record. If not, requests the upgrade, after which {@link Lane#APPEND} is
     * woken.
     */
    boolean ensureFormatUpgraded() {
        if (!formatUpgraded && !upgradeRequested) {
            upgradeRequested = true;
            wal.listener().due(Lane.PREPARE);
        }
        return formatUpgraded;
    }

    /** Whether a step waits for free space. Any thread. */
    boolean isDiskFull() {
        return backoff.isRefused();
    }

    /** The nanoseconds since a step last waited for free space; 0 while one does. Any thread. */
    long nanosWithRoom() {
        return backoff.nanosWithRoom();
    }

    /** Does one step, given the last fsynced record ordinal and the last fsynced append number. */
    public boolean doWork(long durable, long persisted) {
        if (wal.hasFailed() || backoff.nanosUntilRetry() > 0) {
            return false;
        }
        try {
            boolean worked = step(durable, persisted);
            backoff.onSucceeded();
            return worked;
        } catch (Disk.NoSpace full) {
            backoff.onRefused();
        } catch (IOException failure) {
            wal.fail("log compaction failed", failure);
        }
        return false;
    }

    private boolean step(long durable, long persisted) throws IOException {
        if (upgradeRequested && !formatUpgraded) {
            wal.opened().identity().writeBase(WalBase.NONE, durable);
            formatUpgraded = true;
            wal.listener().due(Lane.APPEND);
            return true;
        }
        return !filesToDelete.isEmpty() ? deleteNextFile() : advanceBase(durable, persisted);
    }

    private boolean deleteNextFile() throws IOException {
        wal.disk().delete(filesToDelete.element());
        filesToDelete.remove();
        if (filesToDelete.isEmpty()) {
            DirectoryChanges.syncIfRoom(wal.disk());
        }
        return true;
    }

    private boolean advanceBase(long durable, long persisted) throws IOException {
        CompactionRequest request = pending.get();
        if (request == null || request.write > persisted) {
            return false;
        }
        WalBase base =
                wal.opened().boundaries().compactionBase(request.upTo, votes.durableSequence());
        if (base != null) {
            if (owesDirectorySync) {
                DirectoryChanges.sync(wal.disk());
                owesDirectorySync = false;
            }
            wal.opened().identity().writeBase(base, durable);
            formatUpgraded = true;
            wal.opened().entryIndex().dropSegmentsBefore(base.segment());
            filesToDelete.addAll(wal.opened().boundaries().dropSegmentsBefore(base.segment()));
        }
        pending.compareAndSet(request, null); // Last, so that a full disk does not lose it.
        return base != null;
    }
}
