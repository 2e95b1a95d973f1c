package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.Loader;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.queue.SnapshotImport;
import io.jangada.node.internal.queue.SnapshotImport.Stage;
import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The apply thread's side of a {@link SnapshotImport}. */
final class ImportLoader {
    private final SnapshotImport shared;
    private final DurableStateMachine<?> machine;
    private final NodeState own;
    private final Consumer<Snapshot> commit;

    /** The bytes before the machine's part, which are the content of a checkpoint. */
    private final List<Bytes> header = new ArrayList<>();

    private @Nullable Loader envelope;
    private @Nullable Loader body;
    private long bodyBytes;

    /**
     * @param commit has the machine commit the state that it has just restored
     */
    ImportLoader(
            SnapshotImport shared,
            DurableStateMachine<?> machine,
            NodeState own,
            Consumer<Snapshot> commit) {
        this.shared = shared;
        this.machine = machine;
        this.own = own;
        this.commit = commit;
    }

    SnapshotImport shared() {
        return shared;
    }

    long index() {
        return shared.chunks().index();
    }

    /**
     * Does one step, and returns whether there was one.
     *
     * @param empty whether the applier has neither applied nor been given anything
     */
    boolean advance(boolean empty) {
        Stage stage = shared.stage();
        if (stage == Stage.CHECKPOINTED) {
            envelope().end();
            commit.accept(shared.chunks().snapshot());
            Check.that(
                    machine.durableIndex() >= index(),
                    "the state machine's commit did not make the imported snapshot durable");
            shared.onCommitted();
            return true;
        }
        if (stage == Stage.STREAMING && !empty) {
            shared.abandon();
            return true;
        }
        return stage == Stage.STREAMING && loadNextChunk();
    }

    /** Has the machine delete what it has got of an abandoned import. */
    void discard() {
        if (body != null) {
            machine.abortImport();
        }
    }

    private boolean loadNextChunk() {
        SnapshotChunkQueue chunks = shared.chunks();
        Bytes chunk = chunks.poll();
        if (chunk != null) {
            boolean inHeader = bodyBytes == 0;
            envelope().take(chunk);
            if (inHeader) {
                header.add(chunk.slice(0, chunk.size() - (int) bodyBytes));
            }
        } else if (!chunks.isDrained()) {
            return false;
        } else if (body == null) {
            shared.abandon();
        } else {
            shared.onStaged(header);
        }
        return true;
    }

    private Loader envelope() {
        if (envelope == null) {
            envelope = SnapshotEnvelope.unwrap(own, this::openBody);
        }
        return envelope;
    }

    private Loader openBody(int clusterVersion) {
        if (!machine.canImport(clusterVersion)) {
            shared.abandon();
            return SnapshotEnvelope.DISCARDING;
        }
        Loader opened = machine.restorer(clusterVersion);
        body = opened;
        return new Loader() {
            @Override
            public void take(Bytes piece) {
                bodyBytes += piece.size();
                opened.take(piece);
            }

            @Override
            public void end() {
                opened.end();
            }
        };
    }
}
