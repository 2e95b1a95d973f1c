package io.jangada.node;

import io.jangada.node.internal.apply.SeekablePrefix;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writes a snapshot that has a length-prefixed header in front of another snapshot; see {@link
 * Image#withHeader}.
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
}
