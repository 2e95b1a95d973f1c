package io.jangada.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Reads a snapshot from a buffer, and releases each chunk after its use. Not thread-safe. */
final class SnapshotInputStream extends InputStream {
    /** The buffer size of {@code InflaterInputStream}, the smallest among the JDK's decoders. */
    private static final int DECODER_BUFFER_BYTES_MIN = 512;

    /** Covers the end marker, checksum and length of the usual compression formats. */
    private static final int TRAILER_BYTES_MAX = 32;

    private final SnapshotBuffer chunks;
    private ByteBuffer current = ByteBuffer.allocate(0);
    private long unreadBytes;
    private int lastReadBytes;
    private boolean closed;

    /** Takes ownership of {@code chunks}. */
    SnapshotInputStream(SnapshotBuffer chunks) {
        this.chunks = chunks;
        this.unreadBytes = chunks.size();
    }

    @Override
    public int read() throws IOException {
        requireOpen();
        if (unreadBytes == 0) {
            return -1;
        }
        unreadBytes--;
        lastReadBytes = 1;
        return nextChunk().get() & 0xff;
    }

    /** Returns fewer bytes than requested only at the end of the snapshot. */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        requireOpen();
        if (length > 0 && unreadBytes == 0) {
            return -1;
        }
        int total = (int) Math.min(length, unreadBytes);
        for (int done = 0; done < total; ) {
            ByteBuffer chunk = nextChunk();
            int count = Math.min(total - done, chunk.remaining());
            chunk.get(target, offset + done, count);
            done += count;
        }
        unreadBytes -= total;
        lastReadBytes = total;
        return total;
    }

    private ByteBuffer nextChunk() {
        if (!current.hasRemaining()) {
            current = Objects.requireNonNull(chunks.poll()).buffer();
        }
        return current;
    }

    @Override
    public int available() throws IOException {
        requireOpen();
        return (int) Math.min(unreadBytes, Integer.MAX_VALUE);
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the snapshot stream is closed");
        }
    }

    @Override
    public void close() {
        closed = true;
        chunks.close();
    }

    long unreadBytes() {
        return unreadBytes;
    }

    /**
     * Whether the reader has consumed the snapshot. A decoder such as {@code GZIPInputStream} reads
     * whole buffers, and leaves its trailer unread if a buffer happens to end just before it.
     * Rejecting that would fail a correct reader on a few snapshots in a hundred.
     */
    boolean isConsumed() {
        return unreadBytes == 0
                || (unreadBytes <= TRAILER_BYTES_MAX && lastReadBytes >= DECODER_BUFFER_BYTES_MIN);
    }
}
