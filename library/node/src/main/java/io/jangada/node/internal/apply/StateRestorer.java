package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.Loader;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.internal.apply.ApplyQueue.Restore;
import io.jangada.node.internal.apply.ApplyStatus.Activity;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.queue.SnapshotImport;
import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Replaces the whole state with a snapshot: one that the driver has queued, or one that is imported
 * while it arrives. Owned by the apply thread.
 */
final class StateRestorer {
    private final MachineAdapter<?> adapter;
    private final NodeState own;
    private final EntryApplier<?> entries;
    private final SnapshotCapture capture;
    private final ApplyQueue queue;
    private final ApplyStatus status;
    private final MachineDamage damage;
    private final DriverInbox inbox;

    /** The restorer of the snapshot that is being restored, or null. */
    private @Nullable Loader restorer;

    /** Null unless an import is possible or in progress. */
    private @Nullable ImportLoader importLoader;

    /** The index of the snapshot that the state machine has imported, or 0. */
    private long importedIndex;

    /** The index of the latest snapshot that was restored, or 0. */
    private long restoredIndex;

    /**
     * The restores that are queued or running. The driver counts them up, so none can start while
     * it completes a direct read.
     */
    private final AtomicInteger pendingRestores = new AtomicInteger();

    StateRestorer(
            MachineAdapter<?> adapter,
            NodeState own,
            EntryApplier<?> entries,
            SnapshotCapture capture,
            ApplyQueue queue,
            ApplyStatus status,
            MachineDamage damage,
            DriverInbox inbox) {
        this.adapter = adapter;
        this.own = own;
        this.entries = entries;
        this.capture = capture;
        this.queue = queue;
        this.status = status;
        this.damage = damage;
        this.inbox = inbox;
    }

    void allowImport(SnapshotImport shared, DurableStateMachine<?> target) {
        importLoader =
                new ImportLoader(
                        shared,
                        target,
                        own,
                        snapshot -> {
                            commitRestored(snapshot);
                            importedIndex = snapshot.lastIncludedIndex();
                        });
    }

    /** Driver thread. */
    void enqueue(SnapshotChunkQueue chunks) {
        pendingRestores.incrementAndGet();
        queue.add(new Restore(chunks));
    }

    /** Whether a restore is queued or running. Any thread. */
    boolean isPending() {
        return pendingRestores.get() > 0;
    }

    /** Whether the state machine has a part of a queued snapshot. */
    boolean isRestoring() {
        return restorer != null;
    }

    long restoredIndex() {
        return restoredIndex;
    }

    boolean isImporting() {
        return importLoader != null && importLoader.shared().stage() != SnapshotImport.Stage.UNUSED;
    }

    /** Whether the state machine holds an imported state that is not published yet. */
    boolean isImportUnpublished() {
        return importedIndex > status.lastApplied();
    }

    /**
     * Takes the place of all other work. An imported state is published by the driver's restore, so
     * that the applied index never passes the core's commit index.
     */
    boolean continueImport() {
        ImportLoader loader = Objects.requireNonNull(importLoader);
        switch (loader.shared().stage()) {
            case ABANDONED -> {
                status.setActivity(Activity.MAINTAINING, status.lastApplied());
                adapter.calls().run("abortImport", loader::discard);
            }
            case COMMITTED -> {
                if (!queue.discardIfSuperseded()) {
                    return false;
                }
            }
            default -> {
                status.setActivity(Activity.LOADING, loader.index());
                return load(
                        () -> loader.advance(status.lastApplied() == 0 && queue.peek() == null));
            }
        }
        importLoader = null;
        return true;
    }

    boolean restoreNextChunk(Restore restore) {
        SnapshotChunkQueue chunks = restore.chunks();
        status.setActivity(Activity.LOADING, chunks.index());
        if (chunks.index() == importedIndex && status.lastApplied() == 0) {
            publishRestored(restore);
            return true;
        }
        boolean worked = load(() -> takeNextChunk(chunks));
        if (restorer == null) {
            commitRestored(chunks.snapshot());
            publishRestored(restore);
        }
        return worked;
    }

    /** Leaves {@link #restorer} null after the last chunk. */
    private boolean takeNextChunk(SnapshotChunkQueue chunks) {
        if (restorer == null) {
            restorer = SnapshotEnvelope.unwrap(own, adapter.restorer(chunks));
        }
        Bytes chunk = chunks.poll();
        if (chunk != null) {
            restorer.take(chunk);
            return true;
        }
        if (!chunks.isDrained()) {
            return false;
        }
        restorer.end();
        restorer = null;
        return true;
    }

    /** Runs a step in which the state machine reads a snapshot. */
    private boolean load(Supplier<Boolean> step) {
        boolean streaming = adapter.machine() instanceof StreamingStateMachine;
        return adapter.calls().call(streaming ? "readSnapshot" : "restorer", step);
    }

    private void commitRestored(Snapshot snapshot) {
        entries.onRestored(snapshot);
        capture.onRestored();
        adapter.publish(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
    }

    private void publishRestored(Restore restore) {
        queue.remove();
        restoredIndex = restore.chunks().index();
        status.publish(restoredIndex);
        damage.onRestored();
        pendingRestores.decrementAndGet();
        entries.onPublished();
        inbox.report(
                new DriverInbox.EntriesApplied(status.lastApplied(), queue.takeRemovedBytes()));
    }
}
