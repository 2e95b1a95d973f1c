package io.jangada.server.streaming;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.IntFunction;

/**
 * Cuts a sequence of byte arrays, which are produced on demand, into pieces of equal size. It holds
 * one of those arrays at a time. Used by one thread at a time.
 */
final class PieceEncoder {
    private static final byte[] NO_BYTES = {};

    private record Segment(int count, IntFunction<byte[]> arrays) {}

    private final Queue<Segment> segments = new ArrayDeque<>();
    private int indexInSegment;
    private byte[] current = NO_BYTES;
    private int offset;

    void add(byte[] literal) {
        if (literal.length > 0) {
            add(1, _ -> literal);
        }
    }

    /** Adds {@code count} arrays. The count must be positive, and no array may be empty. */
    void add(int count, IntFunction<byte[]> arrays) {
        segments.add(new Segment(count, arrays));
    }

    boolean hasNext() {
        return offset < current.length || !segments.isEmpty();
    }

    /** Returns the next {@code bytes} bytes, or fewer at the end. */
    byte[] next(int bytes) {
        byte[] piece = new byte[bytes];
        int filled = 0;
        while (filled < bytes && hasNext()) {
            if (offset == current.length) {
                advance();
            }
            int length = Math.min(bytes - filled, current.length - offset);
            System.arraycopy(current, offset, piece, filled, length);
            offset += length;
            filled += length;
        }
        return filled == bytes ? piece : Arrays.copyOf(piece, filled);
    }

    private void advance() {
        Segment segment = segments.element();
        current = NO_BYTES; // The previous array may be large.
        offset = 0;
        current = segment.arrays.apply(indexInSegment++);
        if (indexInSegment == segment.count) {
            segments.remove();
            indexInSegment = 0;
        }
    }
}
