package io.jangada.node.internal.apply;

import io.jangada.node.Image;
import io.jangada.node.SeekableImage;
import io.jangada.node.internal.apply.SeekablePrefix.Piece;
import io.jangada.node.internal.session.ByteQueue;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Puts many parts in front of an image, and joins them to a chunk only when that is read. */
final class LazyPrefix implements Image {
    private static final int CHUNK_BYTES = 256 << 10;

    private final ArrayDeque<Piece> unread;
    private final Image body;

    private LazyPrefix(List<Piece> chunks, Image body) {
        this.unread = new ArrayDeque<>(chunks);
        this.body = body;
    }

    /** The result is seekable if {@code body} is. */
    static Image of(List<Bytes> parts, Image body) {
        List<Piece> chunks = new ArrayList<>();
        int first = 0;
        int bytes = 0;
        for (int end = 1; end <= parts.size(); end++) {
            bytes += parts.get(end - 1).size();
            if (bytes >= CHUNK_BYTES || (end == parts.size() && bytes > 0)) {
                List<Bytes> chunk = List.copyOf(parts.subList(first, end));
                chunks.add(new Piece(bytes, () -> ByteQueue.join(chunk)));
                first = end;
                bytes = 0;
            }
        }
        Image stream = new LazyPrefix(chunks, body);
        return body instanceof SeekableImage seekable
                ? new SeekablePrefix(chunks, seekable, stream)
                : stream;
    }

    @Override
    public @Nullable Bytes next() {
        return unread.isEmpty() ? body.next() : unread.remove().bytes().get();
    }

    @Override
    public void close() {
        body.close();
    }
}
