package io.jangada.node;

import io.jangada.node.StreamingStateMachine.SnapshotWriter;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;

/** A snapshot of a {@link StreamingStateMachine}, which is serialized into memory as a whole. */
final class StreamedSnapshot implements Image {
    private final String machineName;

    /** Null once the state is serialized or this snapshot is closed. */
    private @Nullable SnapshotWriter writer;

    private Queue<Bytes> chunks = new ArrayDeque<>();

    private StreamedSnapshot(String machineName, SnapshotWriter writer) {
        this.machineName = machineName;
        this.writer = writer;
    }

    /** Serializes the state now, or at the first {@link #next} if the machine can capture it. */
    static Image capture(StreamingStateMachine<?> machine) {
        String name = machine.getClass().getName();
        SnapshotWriter captured = machine.captureSnapshot();
        if (captured != null) {
            return new StreamedSnapshot(name, captured);
        }
        StreamedSnapshot snapshot = new StreamedSnapshot(name, machine::writeSnapshot);
        snapshot.serialize();
        return snapshot;
    }

    private void serialize() {
        if (writer == null) {
            return;
        }
        try (SnapshotOutputStream out = new SnapshotOutputStream()) {
            writer.writeTo(out);
            chunks = out.finish();
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    machineName + " could not write its snapshot: " + failure, failure);
        } finally {
            closeWriter();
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
        chunks = new ArrayDeque<>();
        closeWriter();
    }
}
