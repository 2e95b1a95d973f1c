package io.jangada.node.internal.snapshot;

import io.jangada.node.internal.apply.CommitDispatcher;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces this member's state with a snapshot: its own at the start, or a peer's when the log is
 * behind or the state is lost. Owned by the driver.
 */
public final class SnapshotInstaller {
    private static final System.Logger LOG = System.getLogger(SnapshotCoordinator.class.getName());

    private enum State {
        /** The state machine has, or is restoring, the content of the core's snapshot. */
        PRESENT,
        /** The core is taking the position of a lost snapshot, so its restore has no content. */
        ADOPTING_LOST,
        /** The core has the position of a snapshot whose content is lost. */
        LOST
    }

    private final SnapshotContext context;
    private final Raft raft;
    private final CommitDispatcher<?> commitDispatcher;
    private final LogRetention retention;
    private final SnapshotSaver saver;

    private State state = State.PRESENT;

    /** The index of a downloaded snapshot that the core does not know of yet, or 0. */
    private long unregisteredIndex;

    private volatile long neededIndex;

    /** The snapshot that the state machine has imported, until the core has committed it. */
    private @Nullable Snapshot imported;

    SnapshotInstaller(
            SnapshotContext context,
            CommitDispatcher<?> commitDispatcher,
            LogRetention retention,
            SnapshotSaver saver) {
        this.context = context;
        this.raft = context.raft();
        this.commitDispatcher = commitDispatcher;
        this.retention = retention;
        this.saver = saver;
    }

    /**
     * Restores the snapshot at startup. If it was lost, the commit index is lower and nothing is
     * restored.
     */
    public void start(Snapshot snapshot, long commitIndex) {
        if (commitIndex > 0 && commitIndex == snapshot.lastIncludedIndex()) {
            load(snapshot);
        }
    }

    /** Gives the core the position of the lost snapshot, and restores nothing. */
    public void continueWithoutState(Snapshot lost) {
        State before = state;
        state = State.ADOPTING_LOST;
        context.step(new Input.SnapshotReceived(lost));
        if (state == State.ADOPTING_LOST) {
            state = before; // The core had nothing to restore.
        }
    }

    public boolean isStateLost() {
        return state == State.LOST;
    }

    /** Sets the damaged entry that a peer's snapshot has to replace; 0 for none. */
    public void needSnapshotFor(long index) {
        if (!isStateLost() && index != neededIndex) {
            neededIndex = index;
        }
    }

    /** The index that a peer's snapshot has to include, or 0 if none is needed. Any thread. */
    public long neededIndex() {
        return neededIndex;
    }

    public void fetch(Output.FetchSnapshot output) {
        List<ServerId> others = new ArrayList<>(output.snapshot().members().all());
        others.remove(context.config().self());
        boolean empty = raft.status().lastLogIndex() == 0;
        long importBytesMax = empty ? context.wal().usableBytes() : 0;
        context.worker().download(output.from(), output.snapshot(), others, importBytesMax);
    }

    /** The state machine is now ahead of the core, and takes no entry up to the snapshot. */
    public void onImported(Snapshot snapshot) {
        imported = snapshot;
        commitDispatcher.pause();
        context.log().log(
                LOG, Level.INFO, "imported the snapshot at index " + snapshot.lastIncludedIndex());
    }

    /**
     * Called when a download is complete. Even if the core does not restore this snapshot, it is
     * registered as the newest one once its entries are committed, because the older snapshot files
     * are soon deleted.
     */
    public void onDownloaded(Snapshot snapshot) {
        context.step(new Input.SnapshotReceived(snapshot));
        long index = snapshot.lastIncludedIndex();
        if (neededIndex > 0
                && index >= neededIndex
                && index <= raft.status().commitIndex()
                && (isStateLost() || index > commitDispatcher.dispatchedIndex())) {
            restoreState(snapshot); // The log has these entries, so the core restores nothing.
        }
        unregisteredIndex = snapshot.lastIncludedIndex();
        registerDownloaded(raft.status());
    }

    void registerDownloaded(Status status) {
        if (imported != null && imported.lastIncludedIndex() <= status.commitIndex()) {
            restoreState(imported); // The log got these entries meanwhile.
        }
        if (unregisteredIndex > 0 && unregisteredIndex <= status.commitIndex()) {
            if (unregisteredIndex > status.snapshotIndex()
                    && unregisteredIndex >= status.firstLogIndex() - 1) {
                saver.onSuperseded();
                context.step(new Input.SnapshotTaken(unregisteredIndex));
            }
            unregisteredIndex = 0;
        }
    }

    public void restore(Output.Restore output) {
        Snapshot snapshot = output.snapshot();
        if (state == State.ADOPTING_LOST) {
            state = State.LOST;
            neededIndex = snapshot.lastIncludedIndex();
            commitDispatcher.awaitRestore(snapshot.lastIncludedIndex());
            return;
        }
        long write = output.write();
        if (write > 0) {
            context.wal().reset(write, snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        }
        restoreState(snapshot);
    }

    private void restoreState(Snapshot snapshot) {
        saver.onSuperseded();
        state = State.PRESENT;
        neededIndex = 0;
        commitDispatcher.onRestored(snapshot.lastIncludedIndex());
        retention.onRestored(snapshot.lastIncludedIndex());
        load(snapshot);
    }

    /** Restores the state machine from a snapshot on disk, unless it has imported that one. */
    private void load(Snapshot snapshot) {
        SnapshotChunkQueue chunks =
                new SnapshotChunkQueue(snapshot, context.applier()::wake, context.worker()::wake);
        context.applier().restore(chunks);
        if (imported == null || imported.lastIncludedIndex() != chunks.index()) {
            context.worker().restore(chunks);
        }
        imported = null;
    }
}
