package io.jangada.node.internal.queue;

import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/**
 * What the snapshot thread and the apply thread share of an <em>import</em>: a download that goes
 * straight into an empty durable state machine. A process makes at most one. Thread-safe.
 */
public final class SnapshotImport {
    /** The steps, in their order. */
    public enum Stage {
        UNUSED,
        /** Chunks go to the machine's restorer. Either thread may abandon the import. */
        STREAMING,
        /** The restorer has all chunks. Only the snapshot thread may abandon the import. */
        STAGED,
        /** The checkpoint is durable. A start ignores it while the machine is empty. */
        CHECKPOINTED,
        /** The machine's new state is durable. */
        COMMITTED,
        ABANDONED
    }

    private final Runnable wakeApplier;
    private final Runnable wakeWorker;
    private volatile Stage stage = Stage.UNUSED;
    private @Nullable SnapshotChunkQueue chunks;
    private List<Bytes> header = List.of();

    public SnapshotImport(Runnable wakeApplier, Runnable wakeWorker) {
        this.wakeApplier = wakeApplier;
        this.wakeWorker = wakeWorker;
    }

    public Stage stage() {
        return stage;
    }

    public synchronized void begin(Snapshot snapshot) {
        chunks = new SnapshotChunkQueue(snapshot, wakeApplier, wakeWorker);
        advance(Stage.UNUSED, Stage.STREAMING);
    }

    public synchronized SnapshotChunkQueue chunks() {
        return Objects.requireNonNull(chunks, "the import has not begun");
    }

    /** {@code header} is the part of the snapshot before the state machine's. */
    public synchronized void onStaged(List<Bytes> header) {
        if (stage != Stage.ABANDONED) {
            this.header = List.copyOf(header);
            advance(Stage.STREAMING, Stage.STAGED);
        }
    }

    public synchronized List<Bytes> takeHeader() {
        List<Bytes> taken = header;
        header = List.of();
        return taken;
    }

    public void onCheckpointed() {
        advance(Stage.STAGED, Stage.CHECKPOINTED);
    }

    public void onCommitted() {
        advance(Stage.CHECKPOINTED, Stage.COMMITTED);
    }

    public synchronized void abandon() {
        Check.that(
                stage != Stage.CHECKPOINTED && stage != Stage.COMMITTED,
                "an import was abandoned after its checkpoint");
        advance(stage, Stage.ABANDONED);
    }

    private synchronized void advance(Stage from, Stage to) {
        Check.that(stage == from, "an import cannot go from " + stage + " to " + to);
        stage = to;
        wakeApplier.run();
        wakeWorker.run();
    }
}
