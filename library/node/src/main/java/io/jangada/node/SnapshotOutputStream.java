package io.jangada.node;

import io.jangada.raft.Bytes;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Collects a snapshot in a buffer, as chunks of a bounded size. Not thread-safe. */
final class SnapshotOutputStream extends OutputStream {
    /** Less than half of G1's smallest region, so that no chunk occupies regions of its own. */
    static final int CHUNK_BYTES_MAX = 256 << 10;

    private static final int FIRST_CHUNK_BYTES = 1 << 10;

    private final SnapshotBuffer chunks;
    private ByteBuffer current = ByteBuffer.allocate(FIRST_CHUNK_BYTES);
    private boolean closed;

    SnapshotOutputStream(SnapshotBuffer chunks) {
        this.chunks = chunks;
    }

    @Override
    public void write(int value) throws IOException {
        requireOpen();
        makeRoom();
        current.put((byte) value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        requireOpen();
        append(ByteBuffer.wrap(bytes, offset, length));
    }

    /** Copies the remaining bytes of {@code source}. */
    void append(ByteBuffer source) {
        int end = source.limit();
        while (source.position() < end) {
            makeRoom();
            int count = Math.min(end - source.position(), current.remaining());
            current.put(source.limit(source.position() + count));
        }
    }

    private void makeRoom() {
        if (!current.hasRemaining()) {
            chunks.add(Bytes.owned(current.array()));
            current = ByteBuffer.allocate(Math.min(2 * current.capacity(), CHUNK_BYTES_MAX));
        }
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the snapshot stream is closed");
        }
    }

    @Override
    public void close() {
        if (!closed && current.position() > 0) {
            chunks.add(Bytes.owned(current.array()).slice(0, current.position()));
        }
        closed = true;
    }
}
