package io.jangada.simtools.explore.model;

import java.util.Arrays;

/**
 * A growable byte buffer that writes varints as the core does: seven bits at a time, lowest first.
 */
public final class VarintBuffer {
    private byte[] array = new byte[256];
    private int size;

    void writeByte(int value) {
        if (size == array.length) {
            array = Arrays.copyOf(array, 2 * size);
        }
        array[size++] = (byte) value;
    }

    public void writeVarint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            writeByte((int) rest | 0x80);
            rest >>>= 7;
        }
        writeByte((int) rest);
    }

    void writeVarints(long[] values) {
        writeVarint(values.length);
        for (long value : values) {
            writeVarint(value);
        }
    }

    void writeBytes(byte[] from) {
        for (byte each : from) {
            writeByte(each);
        }
    }

    void writeSized(byte[] from) {
        writeVarint(from.length);
        writeBytes(from);
    }

    public byte[] drain() {
        byte[] taken = Arrays.copyOf(array, size);
        size = 0;
        return taken;
    }
}
