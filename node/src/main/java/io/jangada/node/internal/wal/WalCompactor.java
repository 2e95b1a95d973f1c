package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FailStopLatch;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Journal;
import io.jangada.node.storage.Lane;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Compacts the write-ahead log by deleting the segments that a snapshot covers. Runs on {@link
 * Lane#PREPARE}.
 *
 * <p>It first records the new start of the log durably in the identity file and then deletes one
 * file per step, so recovery knows that files left by a crash are obsolete.
 *
 * <p>The atomic and volatile fields carry requests from the Raft thread and the append lane.
 */
public final class WalCompactor {
    private final Disk disk;
    private final FailStopLatch latch;
    private final Journal.Listener listener;
    private final IdentityFile identity;
    private final WalSegmentBoundaries boundaries;
    private final WalEntryIndex entryIndex;
    private final VoteFile votes;
    private final AtomicReference<@Nullable CompactionRequest> pending = new AtomicReference<>();
    private final ArrayDeque<String> filesToDelete = new ArrayDeque<>();
    private volatile boolean upgradeRequested;
    private volatile boolean formatUpgraded;

    public WalCompactor(
            Disk disk,
            FailStopLatch latch,
            Journal.Listener listener,
            OpenedWal opened,
            VoteFile votes) {
        this.disk = disk;
        this.latch = latch;
        this.listener = listener;
        this.identity = opened.identity();
        this.boundaries = opened.boundaries();
        this.entryIndex = opened.entryIndex();
        this.votes = votes;
        this.formatUpgraded = identity.content().base() != null;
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
        listener.due(Lane.PREPARE);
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
            listener.due(Lane.PREPARE);
        }
        return formatUpgraded;
    }

    /** Does one step, given the last fsynced record ordinal and the last fsynced append number. */
    public boolean doWork(long durable, long persisted) {
        if (latch.hasFailed()) {
            return false;
        }
        try {
            if (upgradeRequested && !formatUpgraded) {
                identity.writeBase(WalBase.NONE, durable);
                formatUpgraded = true;
                listener.due(Lane.APPEND);
                return true;
            }
            return !filesToDelete.isEmpty() ? deleteNextFile() : advanceBase(durable, persisted);
        } catch (IOException failure) {
            latch.fail("log compaction failed", failure);
            return false;
        }
    }

    private boolean deleteNextFile() throws IOException {
        disk.delete(filesToDelete.remove());
        if (filesToDelete.isEmpty()) {
            disk.forceDirectory();
        }
        return true;
    }

    private boolean advanceBase(long durable, long persisted) throws IOException {
        CompactionRequest request = pending.get();
        if (request == null || request.write > persisted || !pending.compareAndSet(request, null)) {
            return false;
        }
        WalBase base = boundaries.compactionBase(request.upTo, votes.durableSequence());
        if (base == null) {
            return false;
        }
        identity.writeBase(base, durable);
        formatUpgraded = true;
        entryIndex.dropSegmentsBefore(base.segment());
        filesToDelete.addAll(boundaries.dropSegmentsBefore(base.segment()));
        return true;
    }
}
