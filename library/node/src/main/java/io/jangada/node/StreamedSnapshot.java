package io.jangada.node;

import io.jangada.node.StreamingStateMachine.SnapshotWriter;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;

/** A snapshot of a {@link StreamingStateMachine}, which is serialized into a buffer as a whole. */
final class StreamedSnapshot implements Image {
    private final String machineName;

    /** Null once the state is serialized or this snapshot is closed. */
    private @Nullable SnapshotWriter writer;

    private final SnapshotBuffer chunks;

    private StreamedSnapshot(StreamingStateMachine<?> machine) {
        this.machineName = machine.getClass().getName();
        this.chunks = new SnapshotBuffer(machine.snapshotBufferDirectory());
    }

    /** Serializes the state now, or at the first {@link #next} if the machine can capture it. */
    static Image capture(StreamingStateMachine<?> machine) {
        StreamedSnapshot snapshot = new StreamedSnapshot(machine);
        snapshot.writer = machine.captureSnapshot();
        if (snapshot.writer == null) {
            snapshot.writer = machine::writeSnapshot;
            snapshot.serialize();
        }
        return snapshot;
    }

    private void serialize() {
        if (writer == null) {
            return;
        }
        boolean complete = false;
        try {
            SnapshotOutputStream out = new SnapshotOutputStream(chunks);
            try (out) {
                writer.writeTo(out);
            }
            complete = true;
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    machineName + " could not write its snapshot: " + failure, failure);
        } finally {
            closeWriter();
            if (!complete) {
                chunks.close();
            }
        }
    }

    private void closeWriter() {
        SnapshotWriter open = writer;
        writer = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public @Nullable Bytes next() {
        serialize();
        return chunks.poll();
    }

    @Override
    public void close() {
        try (chunks) {
            closeWriter();
        }
    }
}
