package io.jangada.node.internal.buffer;

import io.jangada.raft.Bytes;

/**
 * Separates a length-prefixed header from the rest of a snapshot, wherever the chunk boundaries
 * fall. Its memory grows with the bytes that arrive, not with the declared length.
 */
public final class HeaderSplitter {
    private final ByteQueue header = new ByteQueue();
    private int missingBytes = Integer.BYTES;
    private boolean hasLength;

    /** Returns the part of {@code chunk} that follows the header, which may be empty. */
    public Bytes take(Bytes chunk) {
        Bytes left = chunk;
        while (missingBytes > 0 && !left.isEmpty()) {
            int part = Math.min(missingBytes, left.size());
            header.add(left.slice(0, part));
            left = left.slice(part, left.size());
            missingBytes -= part;
            if (missingBytes == 0 && !hasLength) {
                readLength();
            }
        }
        return left;
    }

    private void readLength() {
        hasLength = true;
        missingBytes = header.readInt();
        if (missingBytes < 0) {
            throw new IllegalArgumentException(
                    "the snapshot header has a negative length: " + missingBytes);
        }
    }

    /** Returns the header, after the last chunk. */
    public ByteQueue end() {
        if (missingBytes != 0) {
            throw new IllegalArgumentException("the snapshot ends before its header is complete");
        }
        return header;
    }
}
