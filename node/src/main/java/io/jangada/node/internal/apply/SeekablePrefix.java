package io.jangada.node.internal.apply;

import io.jangada.node.Image;
import io.jangada.node.SeekableImage;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/** Keeps an image seekable when records are put in front of it. */
public final class SeekablePrefix implements SeekableImage {
    /** A record of {@code size} bytes, which is encoded only when it is read. */
    public record Piece(int size, Supplier<Bytes> bytes) {}

    private final List<Piece> pieces;
    private final long prefixBytes;
    private final SeekableImage body;
    private final Image sequential;

    /**
     * @param sequential the same bytes as a stream; closing it closes {@code body}
     */
    public SeekablePrefix(List<Piece> pieces, SeekableImage body, Image sequential) {
        this.pieces = pieces;
        this.prefixBytes = pieces.stream().mapToLong(Piece::size).sum();
        this.body = body;
        this.sequential = sequential;
    }

    @Override
    public long size() {
        return prefixBytes + body.size();
    }

    @Override
    public Bytes read(long offset, int length) {
        if (offset >= prefixBytes) {
            return body.read(offset - prefixBytes, length);
        }
        ByteBuffer result = ByteBuffer.allocate(length);
        long start = 0;
        for (Piece piece : pieces) {
            long from = offset + result.position() - start;
            if (from < piece.size() && result.hasRemaining()) {
                int to = (int) Math.min(piece.size(), from + result.remaining());
                piece.bytes().get().slice((int) from, to).writeTo(result);
            }
            start += piece.size();
        }
        if (result.hasRemaining()) {
            body.read(0, result.remaining()).writeTo(result);
        }
        return Bytes.owned(result.array()).slice(0, result.position());
    }

    @Override
    public @Nullable Bytes next() {
        return sequential.next();
    }

    @Override
    public void close() {
        sequential.close();
    }
}
