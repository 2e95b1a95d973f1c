package io.jangada.node;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/** Produces a header's length (4 bytes, big-endian), the header, and then a body. */
sealed class HeaderImage implements Image {
    private final Image unreadPrefix;
    private final Image body;

    private HeaderImage(Bytes prefix, Image body) {
        this.unreadPrefix = Image.of(prefix);
        this.body = body;
    }

    static Image of(Bytes header, Image body) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + header.size());
        header.writeTo(bytes.putInt(header.size()));
        Bytes prefix = Bytes.owned(bytes.array());
        return body instanceof SeekableImage seekable
                ? new Seekable(prefix, seekable)
                : new HeaderImage(prefix, body);
    }

    @Override
    public @Nullable Bytes next() {
        Bytes chunk = unreadPrefix.next();
        return chunk != null ? chunk : body.next();
    }

    @Override
    public void close() {
        body.close();
    }

    private static final class Seekable extends HeaderImage implements SeekableImage {
        private final Bytes prefix;
        private final SeekableImage seekableBody;

        Seekable(Bytes prefix, SeekableImage body) {
            super(prefix, body);
            this.prefix = prefix;
            this.seekableBody = body;
        }

        @Override
        public long size() {
            return prefix.size() + seekableBody.size();
        }

        @Override
        public Bytes read(long offset, int length) {
            if (offset >= prefix.size()) {
                return seekableBody.read(offset - prefix.size(), length);
            }
            ByteBuffer result = ByteBuffer.allocate(length);
            int end = (int) Math.min(prefix.size(), offset + length);
            prefix.slice((int) offset, end).writeTo(result);
            if (result.hasRemaining()) {
                seekableBody.read(0, result.remaining()).writeTo(result);
            }
            return Bytes.owned(result.array()).slice(0, result.position());
        }
    }
}
