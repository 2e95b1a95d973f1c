package io.jangada.node.internal.buffer;

import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import java.util.function.Consumer;

/**
 * Separates a length-prefixed header from the rest of a snapshot, wherever the chunk boundaries
 * fall. Its memory grows with the bytes that arrive, not with the declared length.
 */
public final class HeaderSplitter implements Loader {
    private final Consumer<Bytes> headerConsumer;
    private final Loader body;
    private final ByteQueue header = new ByteQueue();
    private int missingBytes = Integer.BYTES;
    private boolean hasLength;

    private HeaderSplitter(Consumer<Bytes> headerConsumer, Loader body) {
        this.headerConsumer = headerConsumer;
        this.body = body;
    }

    /** Passes the header to {@code header} at the end, just before {@code body} ends. */
    public static Loader of(Consumer<Bytes> header, Loader body) {
        return new HeaderSplitter(header, body);
    }

    @Override
    public void take(Bytes chunk) {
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
        if (!left.isEmpty()) {
            body.take(left);
        }
    }

    private void readLength() {
        hasLength = true;
        missingBytes = header.readInt();
        if (missingBytes < 0) {
            throw new IllegalArgumentException(
                    "the snapshot header has a negative length: " + missingBytes);
        }
    }

    @Override
    public void end() {
        if (missingBytes != 0) {
            throw new IllegalArgumentException("the snapshot ends before its header is complete");
        }
        headerConsumer.accept(header.readAll());
        body.end();
    }
}
