package io.jangada.node.internal.snapshot;

import io.jangada.node.storage.Payload;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

import java.util.List;

/** The download of one snapshot from peers. Owned by the snapshot thread. */
abstract sealed class Download permits SnapshotDownload, ImportDownload {
    enum DownloadState {
        /** Work was done, and more is ready. */
        BUSY,
        /** The download waits for a response. */
        WAITING,
        /** The snapshot is complete and durable. */
        DONE,
        /** No peer has the snapshot, or the storage has failed. */
        ABORTED,
        /** The disk has no room for the snapshot. */
        DISK_FULL
    }

    final ChunkScheduler scheduler;

    Download(ChunkScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Whether the state machine has reached this snapshot's index through log entries, as the given
     * local snapshot shows. The download must then end: its sources may be gone, and no leader
     * offers a newer snapshot to a member that needs none.
     */
    boolean isSupersededBy(Snapshot local) {
        return scheduler.snapshot.lastIncludedIndex() <= local.lastIncludedIndex();
    }

    /**
     * Whether the download has stalled, so that another may replace it. Phases that only do local
     * I/O expect no responses and never count as stalled.
     */
    abstract boolean isStuck(long now);

    /** Whether its manifest may be on disk although the snapshot is not durable yet. */
    boolean isCommitting() {
        return false;
    }

    /** Called when the download is dropped before it is done. */
    void cancel() {}

    abstract DownloadProgress progress();

    /**
     * Does the next piece of work.
     *
     * @param mayRequest whether the rate limit allows more requests now
     */
    abstract DownloadState advance(long now, boolean mayRequest);

    /** Handles a response. One without a payload means that {@code from} lacks the snapshot. */
    abstract void onResponse(ServerId from, long offset, List<Payload> payloads);
}
