package io.jangada.kv.internal.record;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Builds a record or its key. {@link RecordInput} reads it. */
public final class RecordOutput {

    /** Writes as {@link #putLong} does, also into a key of fixed size. */
    static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final int VARINT_BYTES_MAX = 10;
    private static final int KEPT_BYTES_MAX = 1 << 10;

    private byte[] bytes;
    private int size;

    /** With the exact {@code capacity}, {@link #toArray} copies nothing. */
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
        LONG.set(bytes, size, value);
        size += Long.BYTES;
        return this;
    }

    /** Writes an unsigned LEB128 number. */
    public RecordOutput putVarint(long value) {
        reserve(VARINT_BYTES_MAX);
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
        return this;
    }

    /** Writes a varint that is short for small numbers of either sign. */
    public RecordOutput putZigZag(long value) {
        return putVarint((value << 1) ^ (value >> 63));
    }

    RecordOutput putBytes(byte[] source) {
        return putBytes(source, 0, source.length);
    }

    RecordOutput putBytes(byte[] source, int from, int count) {
        reserve(count);
        System.arraycopy(source, from, bytes, size, count);
        size += count;
        return this;
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * size));
        }
    }

    int size() {
        return size;
    }

    /**
     * Returns the bytes and starts another record, in the same array unless that has grown long.
     */
    byte[] take() {
        byte[] record = Arrays.copyOf(bytes, size);
        size = 0;
        if (bytes.length > KEPT_BYTES_MAX) {
            bytes = new byte[KEPT_BYTES_MAX];
        }
        return record;
    }

    /** The bytes so far, which later writes do not change. */
    public byte[] toArray() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }
}
