package io.jangada.kv.internal.record;

import java.util.Arrays;

/** Reads what {@link RecordOutput} wrote, and never reads or allocates beyond the record. */
public final class RecordInput {

    private final byte[] bytes;
    private final int end;
    private final CorruptionLatch corruption;
    private final String name;
    private int position;

    /**
     * Reads the record that lies from {@code start} up to {@code end}.
     *
     * @param corruption learns of it, under {@code name}, if it cannot be decoded
     */
    RecordInput(byte[] bytes, int start, int end, CorruptionLatch corruption, String name) {
        this.bytes = bytes;
        this.position = start;
        this.end = end;
        this.corruption = corruption;
        this.name = name;
    }

    int getByte() {
        check(position < end);
        return Byte.toUnsignedInt(bytes[position++]);
    }

    public long getLong() {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = (value << Byte.SIZE) | getByte();
        }
        return value;
    }

    public long getVarint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            check(shift < Long.SIZE);
            int next = getByte();
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    public long getZigZag() {
        long encoded = getVarint();
        return (encoded >>> 1) ^ -(encoded & 1);
    }

    /** Reads a varint that must be a valid array size. */
    public int getSize() {
        long size = getVarint();
        check(size >= 0 && size <= Integer.MAX_VALUE);
        return (int) size;
    }

    byte[] getBytes(int count) {
        check(count <= end - position);
        position += count;
        return Arrays.copyOfRange(bytes, position - count, position);
    }

    /** Reads the remaining bytes, of which there must be some. */
    byte[] getRest() {
        check(position < end);
        return getBytes(end - position);
    }

    public boolean hasRemaining() {
        return position < end;
    }

    /** Checks that the whole record was read. */
    public void end() {
        check(position >= end);
    }

    void check(boolean wellFormed) {
        if (!wellFormed) {
            throw corruption.record(name + " cannot be decoded");
        }
    }
}
