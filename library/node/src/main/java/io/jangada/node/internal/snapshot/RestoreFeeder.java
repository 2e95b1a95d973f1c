package io.jangada.node.internal.snapshot;

import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.snapshotfile.Manifest;
import io.jangada.node.internal.storage.Snapshots;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/** Streams stored snapshots to the applier. Owned by the snapshot thread. */
final class RestoreFeeder {
    private final Snapshots files;
    private final DriverInbox inbox;

    /** The snapshot that is being streamed to the applier. */
    private @Nullable SnapshotChunkQueue activeRestore;

    private int nextRestoredChunk;

    /**
     * Restores that wait for the previous one to finish, because the state machine takes them in
     * order.
     */
    private final ArrayDeque<SnapshotChunkQueue> queuedRestores = new ArrayDeque<>();

    RestoreFeeder(Snapshots files, DriverInbox inbox) {
        this.files = files;
        this.inbox = inbox;
    }

    void add(SnapshotChunkQueue chunks) {
        queuedRestores.add(chunks);
    }

    boolean isActive() {
        return activeRestore != null;
    }

    boolean isActiveOrQueued() {
        return activeRestore != null || !queuedRestores.isEmpty();
    }

    /** Starts the next restore if none is active. Call it before anything may delete a snapshot. */
    void prepareTurn() {
        if (activeRestore == null) {
            activeRestore = queuedRestores.poll();
            nextRestoredChunk = 0;
        }
        pinSnapshotsInUse();
    }

    /**
     * Protects the snapshots that are being restored, or wait for it, from deletion, however long
     * that takes.
     */
    private void pinSnapshotsInUse() {
        if (activeRestore != null) {
            files.keep(activeRestore.index());
        }
        for (SnapshotChunkQueue chunks : queuedRestores) {
            files.keep(chunks.index());
        }
    }

    /** Does one step, and returns whether there was one. */
    boolean doWork() {
        SnapshotChunkQueue chunks = activeRestore;
        if (chunks == null || !chunks.hasRoom()) {
            return false;
        }
        long index = chunks.index();
        long term = chunks.snapshot().lastIncludedTerm();
        Manifest manifest = files.manifest(index, term);
        if (chunks.isRestSkipped()
                || (manifest != null && nextRestoredChunk == manifest.chunks())) {
            chunks.end();
            activeRestore = null;
            return true;
        }
        switch (files.chunk(index, term, nextRestoredChunk)) {
            case Snapshots.Chunk.Contents(var bytes) -> {
                nextRestoredChunk++;
                chunks.put(bytes);
            }
            case Snapshots.Chunk.Damaged(var where) -> fail(where);
            case Snapshots.Chunk.Gone() ->
                    fail("the snapshot at index " + index + " no longer exists");
        }
        return true;
    }

    private void fail(String what) {
        activeRestore = null;
        inbox.report(new DriverInbox.FatalError("restoring a snapshot failed: " + what, null));
    }
}
