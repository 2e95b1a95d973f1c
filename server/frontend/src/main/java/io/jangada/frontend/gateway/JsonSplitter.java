package io.jangada.frontend.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into consecutive JSON objects, and notes what parsing each of them will
 * take.
 */
final class JsonSplitter {
    /** Deeper than the parser accepts. Splitting stops at input that is nested deeper. */
    static final int DEPTH_MAX = 1000;

    /** Shorter chunks are merged, so that a text that arrives byte by byte has few of them. */
    private static final int CHUNK_BYTES_MIN = 1024;

    /**
     * One request.
     *
     * @param elementsMax at least the number of its objects and of the values in its arrays
     * @param stringBytes the heap of its longest string
     */
    record Text(ByteString utf8, int elementsMax, int stringBytes) {
        static final Text EMPTY_OBJECT = new Text(ByteString.copyFromUtf8("{}"), 1, 0);
    }

    private final int bytesMax;
    private final int stringBytesMax;
    private ByteString chunks = ByteString.EMPTY;
    private ByteString tail = ByteString.EMPTY;
    private Scanner scanner = new Scanner();
    private boolean tooLarge;
    private boolean skipping;

    /**
     * @param bytesMax the size limit for one object
     * @param stringBytesMax the limit for the heap of one string
     */
    JsonSplitter(int bytesMax, int stringBytesMax) {
        this.bytesMax = bytesMax;
        this.stringBytesMax = stringBytesMax;
    }

    /** Returns what is kept of an incomplete object. Whitespace before it is not. */
    int bytes() {
        return chunks.size() + tail.size();
    }

    /** Returns whether an object exceeded a size limit, after which all input is skipped. */
    boolean isTooLarge() {
        return tooLarge;
    }

    boolean isSkipping() {
        return skipping;
    }

    /** Ignores all further input, and frees the incomplete object. */
    void discard() {
        skipping = true;
        Text _ = takeRest();
    }

    /**
     * Reads {@code data} up to the end of the next object. Returns null if that is incomplete.
     *
     * @param keptBytesMax reading stops when this much of the object is kept
     */
    @Nullable Text read(ByteBuf data, int keptBytesMax) {
        if (skipping) {
            data.skipBytes(data.readableBytes());
            return null;
        }
        while (bytes() == 0 && data.isReadable() && isSpace(data.getByte(data.readerIndex()))) {
            data.skipBytes(1);
        }
        int from = data.readerIndex();
        int length = Math.min(data.readableBytes(), Math.min(keptBytesMax, bytesMax) - bytes());
        int last = data.forEachByte(from, length, scanner::consume);
        keep(data.readSlice(last < 0 ? length : last + 1 - from));
        if (scanner.longestStringBytes > stringBytesMax || (last < 0 && bytes() == bytesMax)) {
            tooLarge = true;
            discard();
        }
        skipping |= scanner.depth > DEPTH_MAX;
        return last < 0 || skipping ? null : takeRest();
    }

    private static boolean isSpace(byte character) {
        return character == ' ' || character == '\n' || character == '\r' || character == '\t';
    }

    private void keep(ByteBuf chunk) {
        byte[] joined = new byte[tail.size() + chunk.readableBytes()];
        tail.copyTo(joined, 0);
        chunk.readBytes(joined, tail.size(), chunk.readableBytes());
        tail = UnsafeByteOperations.unsafeWrap(joined);
        if (tail.size() >= CHUNK_BYTES_MIN) {
            chunks = chunks.concat(tail);
            tail = ByteString.EMPTY;
        }
    }

    /** Returns what has arrived since the last object, even if it is none; null if nothing has. */
    @Nullable Text takeRest() {
        Text text = new Text(chunks.concat(tail), scanner.elementsMax, scanner.longestStringBytes);
        chunks = ByteString.EMPTY;
        tail = ByteString.EMPTY;
        scanner = new Scanner();
        return text.utf8().isEmpty() ? null : text;
    }

    private static final class Scanner {
        int depth;
        int elementsMax;
        int longestStringBytes;
        private boolean quoted;
        private boolean escaped;
        private int stringLength;

        /** One character beyond Latin-1 makes the JVM keep two bytes for each of a string's. */
        private boolean wide;

        /** How many of the first two digits of an escaped character are still to come. */
        private int highDigits;

        /** Returns false at the end of the object, or if it is too deep. */
        boolean consume(byte character) {
            if (quoted) {
                consumeQuoted(character);
                return true;
            }
            switch (character) {
                case '"' -> {
                    quoted = true;
                    wide = false;
                    stringLength = 0;
                }
                case ',' -> elementsMax++;
                case '{', '[' -> {
                    elementsMax++;
                    return ++depth <= DEPTH_MAX;
                }
                case '}', ']' -> {
                    return --depth > 0;
                }
                default -> {}
            }
            return true;
        }

        private void consumeQuoted(byte character) {
            wide |= character < 0 || (highDigits > 0 && character != '0');
            highDigits = escaped && character == 'u' ? 2 : Math.max(0, highDigits - 1);
            quoted = escaped || character != '"';
            escaped = !escaped && character == '\\';
            stringLength++;
            longestStringBytes =
                    Math.max(longestStringBytes, wide ? 2 * stringLength : stringLength);
        }
    }
}
