package io.jangada.sim.explore.model;

import java.util.Arrays;

/**
 * A growable byte buffer that writes varints as the core does: seven bits at a time, lowest first.
 */
final class VarintBuffer {
    private byte[] array = new byte[256];
    private int size;

    void writeByte(int value) {
        ensureCapacity(1);
        array[size++] = (byte) value;
    }

    void writeVarint(long value) {
        ensureCapacity(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            array[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[size++] = (byte) rest;
    }

    void writeVarints(long[] values) {
        writeVarint(values.length);
        for (long value : values) {
            writeVarint(value);
        }
    }

    void writeBytes(byte[] from, int start, int end) {
        ensureCapacity(end - start);
        System.arraycopy(from, start, array, size, end - start);
        size += end - start;
    }

    void writeBytes(byte[] from) {
        writeBytes(from, 0, from.length);
    }

    void writeSized(byte[] from) {
        writeVarint(from.length);
        writeBytes(from);
    }

    byte[] drain() {
        byte[] taken = Arrays.copyOf(array, size);
        size = 0;
        return taken;
    }

    private void ensureCapacity(int more) {
        if (size + more > array.length) {
            array = Arrays.copyOf(array, Math.max(2 * array.length, size + more));
        }
    }
}
