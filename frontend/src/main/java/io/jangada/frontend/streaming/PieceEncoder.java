package io.jangada.frontend.streaming;

import com.google.protobuf.ByteString;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;

/**
 * Cuts a sequence of byte arrays, which are produced on demand, into pieces of equal size. It holds
 * one of those arrays at a time. Used by one thread at a time.
 */
final class PieceEncoder {
    /** A longer value is encoded in slices. Base64 needs a multiple of three. */
    static final int SLICE_BYTES = 24 << 10;

    private static final byte[] NO_BYTES = {};

    private sealed interface Segment {
        int count();
    }

    private record ByteArrays(int count, IntFunction<byte[]> arrays) implements Segment {}

    private record Groups(int count, ObjIntConsumer<PieceEncoder> groups, InPlace inPlace)
            implements Segment {}

    /** Encodes a group straight into a piece, which saves a copy. */
    interface InPlace {
        /** Returns the number of bytes written; 0 if the group does not fit. */
        int tryWrite(int index, byte[] piece, int offset);
    }

    private final Queue<Segment> segments = new ArrayDeque<>();
    private int indexInSegment;

    /** The rest of the current group, which comes before the segments. */
    private @Nullable PieceEncoder group;

    /** Adds the whole current group to an encoder. */
    private Consumer<PieceEncoder> groupSource = _ -> {};

    private int arraysTakenFromGroup;
    private boolean groupUnloaded;

    private byte[] current = NO_BYTES;
    private int offset;

    void add(byte[] literal) {
        if (literal.length > 0) {
            add(1, _ -> literal);
        }
    }

    /** Adds {@code count} arrays. The count must be positive, and no array may be empty. */
    void add(int count, IntFunction<byte[]> arrays) {
        segments.add(new ByteArrays(count, arrays));
    }

    /**
     * Adds {@code count} groups. In its turn, each adds at least one array, and no group, to the
     * given encoder.
     */
    void addGroups(int count, ObjIntConsumer<PieceEncoder> groups) {
        addGroups(count, groups, (_, _, _) -> 0);
    }

    void addGroups(int count, ObjIntConsumer<PieceEncoder> groups, InPlace inPlace) {
        segments.add(new Groups(count, groups, inPlace));
    }

    /** Adds the encoding of each slice of {@code value}, which is not empty. */
    void addSlices(ByteString value, UnaryOperator<byte[]> encoding) {
        add(
                Math.ceilDiv(value.size(), SLICE_BYTES),
                i -> {
                    int end = Math.min(value.size(), (i + 1) * SLICE_BYTES);
                    return encoding.apply(value.substring(i * SLICE_BYTES, end).toByteArray());
                });
    }

    boolean hasNext() {
        return offset < current.length
                || !segments.isEmpty()
                || groupUnloaded
                || (group != null && group.hasNext());
    }

    /** Drops the rest of the current group, which {@link #next} then produces again. */
    void unloadGroup() {
        if (group != null && group.hasNext()) {
            group = null;
            groupUnloaded = true;
        }
    }

    /** Returns the next {@code bytes} bytes, or fewer at the end. */
    byte[] next(int bytes) {
        byte[] piece = new byte[bytes];
        int filled = 0;
        while (filled < bytes && hasNext()) {
            if (offset == current.length) {
                int written = writeInPlace(piece, filled);
                if (written > 0) {
                    filled += written;
                    continue;
                }
                current = nextArray();
                offset = 0;
            }
            int length = Math.min(bytes - filled, current.length - offset);
            System.arraycopy(current, offset, piece, filled, length);
            offset += length;
            filled += length;
        }
        return filled == bytes ? piece : Arrays.copyOf(piece, filled);
    }

    private int writeInPlace(byte[] piece, int filled) {
        if (groupUnloaded
                || (group != null && group.hasNext())
                || !(segments.peek() instanceof Groups next)) {
            return 0;
        }
        int written = next.inPlace().tryWrite(indexInSegment, piece, filled);
        if (written > 0) {
            advance();
        }
        return written;
    }

    private byte[] nextArray() {
        if (groupUnloaded) {
            loadGroup();
        }
        if (group != null && group.hasNext()) {
            arraysTakenFromGroup++;
            return group.nextArray();
        }
        Segment segment = segments.element();
        int index = indexInSegment;
        advance();
        return switch (segment) {
            case ByteArrays each -> each.arrays().apply(index);
            case Groups each -> {
                groupSource = out -> each.groups().accept(out, index);
                arraysTakenFromGroup = 0;
                loadGroup();
                yield nextArray();
            }
        };
    }

    private void loadGroup() {
        if (group == null) {
            group = new PieceEncoder();
        }
        groupSource.accept(group);
        for (int i = 0; i < arraysTakenFromGroup; i++) {
            group.advance();
        }
        groupUnloaded = false;
    }

    private void advance() {
        indexInSegment++;
        if (indexInSegment == segments.element().count()) {
            segments.remove();
            indexInSegment = 0;
        }
    }
}
