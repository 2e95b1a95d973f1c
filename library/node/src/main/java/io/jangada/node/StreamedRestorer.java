package io.jangada.node;

import io.jangada.raft.Bytes;

import java.io.EOFException;
import java.io.IOException;

/** Buffers a snapshot, and passes it to {@link StreamingStateMachine#readSnapshot} at the end. */
final class StreamedRestorer implements Loader {
    private final StreamingStateMachine<?> machine;
    private final SnapshotBuffer chunks;
    private final SnapshotOutputStream buffer;

    StreamedRestorer(StreamingStateMachine<?> machine) {
        this.machine = machine;
        this.chunks = new SnapshotBuffer(machine.snapshotBufferDirectory());
        this.buffer = new SnapshotOutputStream(chunks);
    }

    @Override
    public void take(Bytes piece) {
        // Copied, because G1 would spend twice its size on each of the file's 1 MiB chunks.
        buffer.append(piece.buffer());
    }

    @Override
    public void end() {
        String method = machine.getClass().getName() + ".readSnapshot";
        buffer.close();
        SnapshotInputStream in = new SnapshotInputStream(chunks);
        long size = in.unreadBytes();
        try (in) {
            machine.readSnapshot(in);
        } catch (EOFException end) {
            throw new IllegalArgumentException(
                    method
                            + " read past the end of a snapshot of "
                            + size
                            + " bytes; it must read what writeSnapshot wrote, and writeSnapshot"
                            + " must flush any stream that it wraps around its argument",
                    end);
        } catch (IOException failure) {
            throw new IllegalArgumentException(method + " failed: " + failure, failure);
        }
        if (!in.isConsumed()) {
            throw new IllegalArgumentException(
                    method
                            + " left "
                            + in.unreadBytes()
                            + " of the snapshot's "
                            + size
                            + " bytes unread; it must read everything that writeSnapshot wrote");
        }
    }
}
