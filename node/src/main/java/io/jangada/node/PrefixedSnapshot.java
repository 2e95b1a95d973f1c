package io.jangada.node;

import io.jangada.node.internal.apply.SeekablePrefix;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes and reads a snapshot that has a length-prefixed header in front of another snapshot; see
 * {@link Image#withHeader}.
 */
final class PrefixedSnapshot {
    private static final int LENGTH_BYTES = 4;

    private PrefixedSnapshot() {}

    /** Produces the header's length (4 bytes, big-endian), the header, and then the body. */
    static Image prefix(Bytes header, Image body) {
        ByteBuffer bytes = ByteBuffer.allocate(LENGTH_BYTES + header.size()).putInt(header.size());
        header.writeTo(bytes);
        Bytes prefix = Bytes.owned(bytes.array());
        Image stream = new PrefixingImage(prefix, body);
        return body instanceof SeekableImage seekable
                ? new SeekablePrefix(
                        List.of(new SeekablePrefix.Piece(prefix.size(), () -> prefix)),
                        seekable,
                        stream)
                : stream;
    }

    private static final class PrefixingImage implements Image {
        private final Image header;
        private final Image body;

        PrefixingImage(Bytes prefix, Image body) {
            this.header = Image.of(prefix);
            this.body = body;
        }

        @Override
        public @Nullable Bytes next() {
            Bytes chunk = header.next();
            return chunk != null ? chunk : body.next();
        }

        @Override
        public void close() {
            body.close();
        }
    }

    /** Separates header and body again, wherever the chunk boundaries fall. */
    static final class SplittingLoader implements Loader {
        private final Consumer<Bytes> headerConsumer;
        private final Loader body;
        private ByteBuffer buffer = ByteBuffer.allocate(LENGTH_BYTES);
        private int missingBytes = -1;
        private boolean headerComplete;

        SplittingLoader(Consumer<Bytes> headerConsumer, Loader body) {
            this.headerConsumer = headerConsumer;
            this.body = body;
        }

        @Override
        public void take(Bytes chunk) {
            Bytes left = chunk;
            while (!headerComplete && !left.isEmpty()) {
                left = readHeader(left);
            }
            if (!left.isEmpty()) {
                body.take(left);
            }
        }

        /**
         * Returns the unconsumed part of the chunk. The buffer grows with the bytes that arrive,
         * not with the declared length.
         */
        private Bytes readHeader(Bytes chunk) {
            int wanted = missingBytes < 0 ? buffer.remaining() : missingBytes;
            int part = Math.min(wanted, chunk.size());
            if (buffer.remaining() < part) {
                int size = Math.max(2 * buffer.capacity(), buffer.position() + part);
                buffer = ByteBuffer.allocate(size).put(buffer.flip());
            }
            chunk.slice(0, part).writeTo(buffer);
            if (missingBytes >= 0) {
                missingBytes -= part;
            } else if (!buffer.hasRemaining()) {
                missingBytes = buffer.flip().getInt();
                buffer = ByteBuffer.allocate(LENGTH_BYTES);
                if (missingBytes < 0) {
                    throw new IllegalArgumentException(
                            "the snapshot header has a negative length: " + missingBytes);
                }
            }
            headerComplete = missingBytes == 0;
            return chunk.slice(part, chunk.size());
        }

        @Override
        public void end() {
            if (!headerComplete) {
                throw new IllegalArgumentException(
                        "the snapshot ends before its header is complete");
            }
            headerConsumer.accept(Bytes.copyOf(buffer.flip()));
            body.end();
        }
    }
}
