package io.jangada.frontend.encoding;

import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * Passes a range of the bytes that it is given to a buffer: it skips the first ones, and only
 * counts those beyond the buffer's end. Neither takes time in proportion to their number, so a long
 * value can be written again for each buffer that gets a share of it.
 */
final class OutputWindow {
    // Base64 turns a group of three bytes into four characters.
    private static final int GROUP_BYTES = 3;
    private static final int GROUP_CHARACTERS = 4;

    /** The groups that are encoded at once, into a temporary array. */
    private static final int GROUPS_MAX = 1024;

    private static final ByteBuffer NO_ROOM = ByteBuffer.allocate(0);

    private ByteBuffer buffer = NO_ROOM;
    private long skipBytes;
    private long excessBytes;

    /** Directs what follows the next {@code newSkipBytes} bytes to {@code target}. */
    void open(ByteBuffer target, long newSkipBytes) {
        buffer = target;
        skipBytes = newSkipBytes;
        excessBytes = 0;
    }

    /** Returns the number of bytes that did not fit. */
    long excessBytes() {
        return excessBytes;
    }

    /** Puts the lowest byte of {@code value}. */
    void put(int value) {
        if (skipBytes > 0) {
            skipBytes--;
        } else if (buffer.hasRemaining()) {
            buffer.put((byte) value);
        } else {
            excessBytes++;
        }
    }

    void put(byte[] bytes) {
        put(bytes, bytes.length);
    }

    void put(byte[] bytes, int size) {
        int skipped = (int) Math.min(skipBytes, size);
        int copied = Math.min(size - skipped, buffer.remaining());
        if (copied > 0) {
            buffer.put(bytes, skipped, copied);
        }
        skipBytes -= skipped;
        excessBytes += size - skipped - copied;
    }

    void putBase64(byte[] bytes, int size) {
        int groups = Math.ceilDiv(size, GROUP_BYTES);
        int next = (int) Math.min(skipBytes / GROUP_CHARACTERS, groups);
        skipBytes -= (long) GROUP_CHARACTERS * next;
        while (next < groups && buffer.hasRemaining()) {
            int from = GROUP_BYTES * next;
            int length = Math.min(GROUP_BYTES * GROUPS_MAX, size - from);
            put(Base64.getEncoder().encode(ByteBuffer.wrap(bytes, from, length)).array());
            next = Math.min(groups, next + GROUPS_MAX);
        }
        excessBytes += (long) GROUP_CHARACTERS * (groups - next);
    }
}
