package io.jangada.database.internal.codec;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Value;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;

/** Writes the varints and byte strings of a command or snapshot record into a growing buffer. */
public final class FieldEncoder {

    /** Room for the numbers after a large value, which would otherwise double the buffer. */
    private static final int SPARE_BYTES = 256;

    /** Queues count only the size of a result, so it keeps at most this fraction more. */
    private static final int UNUSED_DIVISOR = 16;

    private ByteBuffer target;

    public FieldEncoder() {
        this(SPARE_BYTES);
    }

    /** With the exact {@code capacity}, the bytes are written once and never copied. */
    public FieldEncoder(int capacity) {
        target = ByteBuffer.allocate(capacity);
    }

    /** The size of {@link #unsigned}. */
    public static int unsignedBytes(long number) {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(number | 1)) / 7;
    }

    /** The size of {@link #signed}. */
    public static int signedBytes(long number) {
        return unsignedBytes(zigZag(number));
    }

    /** The size of a key or a value of {@code size} bytes. */
    public static int stringBytes(int size) {
        return unsignedBytes(size) + size;
    }

    private static long zigZag(long number) {
        return (number << 1) ^ (number >> 63);
    }

    public void oneByte(int number) {
        ensureCapacity(1).put((byte) number);
    }

    /**
     * Writes a varint: seven bits per byte, lowest first, with the top bit set on all but the last.
     */
    public void unsigned(long number) {
        ByteBuffer to = ensureCapacity(unsignedBytes(number));
        long rest = number;
        while ((rest & ~0x7fL) != 0) {
            to.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        to.put((byte) rest);
    }

    /** Writes a zigzag varint (0, -1, 1, -2, …), so that small numbers of either sign are short. */
    public void signed(long number) {
        unsigned(zigZag(number));
    }

    public void key(Key key) {
        unsigned(key.size());
        key.writeTo(ensureCapacity(key.size()));
    }

    public void value(Value value) {
        unsigned(value.size());
        value.writeTo(ensureCapacity(value.size()));
    }

    /** Writes bytes that are encoded already. */
    public void append(Bytes encoded) {
        encoded.writeTo(ensureCapacity(encoded.size()));
    }

    public void keyRange(KeyRange keyRange) {
        key(keyRange.key());
        key(keyRange.end());
    }

    /**
     * Starts a record with a four-byte length prefix; returns the value to pass to {@link
     * #endRecord}.
     */
    public int beginRecord() {
        int start = target.position();
        ensureCapacity(Integer.BYTES).putInt(0);
        return start;
    }

    public void endRecord(int start) {
        target.putInt(start, target.position() - start - Integer.BYTES);
    }

    /** The number of bytes written so far. */
    public int size() {
        return target.position();
    }

    private ByteBuffer ensureCapacity(int size) {
        if (target.remaining() < size) {
            int capacity = Math.max(2 * target.capacity(), target.position() + size + SPARE_BYTES);
            target = ByteBuffer.allocate(capacity).put(target.flip());
        }
        return target;
    }

    /** Ends the encoding. The result keeps the buffer itself if that is nearly full. */
    public Bytes bytes() {
        return target.remaining() <= size() / UNUSED_DIVISOR
                ? Bytes.owned(target.array()).slice(0, size())
                : Bytes.copyOf(target.flip());
    }
}
