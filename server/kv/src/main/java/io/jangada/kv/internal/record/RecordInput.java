package io.jangada.kv.internal.record;

import io.jangada.kv.engine.EngineException;

import java.util.Arrays;

/** Reads what {@link RecordOutput} wrote, and never reads or allocates beyond the record. */
public final class RecordInput {

    private final CorruptionLatch corruption;
    private final String name;
    private byte[] bytes;
    private int position;
    private int end;

    /**
     * @param corruption learns of the record, under {@code name}, if it cannot be decoded
     */
    RecordInput(byte[] record, CorruptionLatch corruption, String name) {
        this.bytes = record;
        this.end = record.length;
        this.corruption = corruption;
        this.name = name;
    }

    /** Moves to the record that lies in {@code array} from {@code from} up to {@code to}. */
    void reset(byte[] array, int from, int to) {
        bytes = array;
        position = from;
        end = to;
    }

    int getByte() {
        check(position < end);
        return Byte.toUnsignedInt(bytes[position++]);
    }

    public long getLong() {
        skip(Long.BYTES);
        return (long) RecordOutput.LONG.get(bytes, position - Long.BYTES);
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
        skip(count);
        return copyLast(count);
    }

    void skip(int count) {
        check(count <= remaining());
        position += count;
    }

    /** Copies the last {@code count} bytes that were read. */
    byte[] copyLast(int count) {
        return Arrays.copyOfRange(bytes, position - count, position);
    }

    /** Copies the record from {@code start} to its end. */
    byte[] copyFrom(int start) {
        return Arrays.copyOfRange(bytes, start, end);
    }

    void copyRestTo(RecordOutput out) {
        out.putBytes(bytes, position, remaining());
    }

    int position() {
        return position;
    }

    int remaining() {
        return end - position;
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
            throw malformed();
        }
    }

    private EngineException malformed() {
        return corruption.record(name + " cannot be decoded");
    }
}
