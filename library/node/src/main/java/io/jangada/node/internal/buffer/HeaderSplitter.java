package io.jangada.node.internal.buffer;

import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Separates a length-prefixed header from the rest of a snapshot, wherever the chunk boundaries
 * fall. Its memory grows with the bytes that arrive, not with the declared length.
 */
public final class HeaderSplitter implements Loader {
    private final Consumer<ByteQueue> headerConsumer;
    private final Supplier<Loader> bodyFactory;
    private final ByteQueue header = new ByteQueue();
    private int missingBytes = Integer.BYTES;
    private boolean hasLength;
    private @Nullable Loader body;

    /**
     * @param headerConsumer called at the end, just before the body ends
     * @param bodyFactory called once, after the header has arrived
     */
    public HeaderSplitter(Consumer<ByteQueue> headerConsumer, Supplier<Loader> bodyFactory) {
        this.headerConsumer = headerConsumer;
        this.bodyFactory = bodyFactory;
    }

    /** Passes the header to {@code header} at the end, just before {@code body} ends. */
    public static Loader of(Consumer<Bytes> header, Loader body) {
        return new HeaderSplitter(bytes -> header.accept(bytes.readAll()), () -> body);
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
            body().take(left);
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
        headerConsumer.accept(header);
        body().end();
    }

    private Loader body() {
        if (body == null) {
            body = bodyFactory.get();
        }
        return body;
    }
}
