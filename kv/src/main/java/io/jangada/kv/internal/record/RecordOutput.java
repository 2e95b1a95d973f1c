package io.jangada.kv.internal.record;

import java.util.Arrays;

/** Builds a record or its key. {@link RecordInput} reads it. */
public final class RecordOutput {

    private byte[] bytes;
    private int size;

    public RecordOutput(int capacity) {
        bytes = new byte[capacity];
    }

    RecordOutput putByte(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    /** Writes 8 bytes, big-endian, so that keys sort by the number. */
    public RecordOutput putLong(long value) {
        reserve(Long.BYTES);
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            bytes[size++] = (byte) (value >>> shift);
        }
        return this;
    }

    /** Writes an unsigned LEB128 number. */
    public RecordOutput putVarint(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            putByte((int) rest | 0x80);
        }
        return putByte((int) rest);
    }

    static int varintBytes(int value) {
        return Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(value | 1), 7);
    }

    /** Writes a varint that is short for small numbers of either sign. */
    public RecordOutput putZigZag(long value) {
        return putVarint((value << 1) ^ (value >> 63));
    }

    RecordOutput putBytes(byte[] source) {
        reserve(source.length);
        System.arraycopy(source, 0, bytes, size, source.length);
        size += source.length;
        return this;
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * size));
        }
    }

    /** The bytes so far, which later writes do not change. */
    public byte[] toArray() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }
}
