package io.jangada.raft;

import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/**
 * An immutable byte string. Slices share the underlying array, so an entry is encoded once and then
 * passed around without copying.
 */
public final class Bytes implements Comparable<Bytes> {
    /** The byte string of length 0. */
    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

    private final byte[] array;
    private final int offset;
    private final int size;

    Bytes(byte[] array, int offset, int size) {
        this.array = array;
        this.offset = offset;
        this.size = size;
    }

    /** Returns a byte string with a copy of {@code array}. */
    public static Bytes copyOf(byte[] array) {
        return owned(array.clone());
    }

    /** Wraps {@code array} without copying it. The caller must never modify the array again. */
    public static Bytes owned(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
    }

    /** Like {@link #owned(byte[])}, for the first {@code size} bytes of the array. */
    public static Bytes owned(byte[] array, int size) {
        Objects.checkFromToIndex(0, size, array.length);
        return size == 0 ? EMPTY : new Bytes(array, 0, size);
    }

    /**
     * Returns a copy of the remaining bytes of {@code buffer}, and advances the buffer to its
     * limit.
     */
    public static Bytes copyOf(ByteBuffer buffer) {
        byte[] array = new byte[buffer.remaining()];
        buffer.get(array);
        return owned(array);
    }

    /** Returns the UTF-8 encoding of {@code text}. */
    public static Bytes utf8(String text) {
        return owned(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the length in bytes. */
    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /**
     * Returns the byte at the zero-based {@code index}.
     *
     * @throws IllegalStateException if {@code index} is out of bounds
     */
    public byte at(int index) {
        return array[offset + Check.index(index, size)];
    }

    /**
     * Returns the eight bytes from {@code index} on as a big-endian number.
     *
     * @throws IllegalStateException if they are out of bounds
     */
    public long longAt(int index) {
        Check.index(index + Long.BYTES - 1, size);
        int start = offset + Check.index(index, size);
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = (value << 8) | (array[start + i] & 0xFF);
        }
        return value;
    }

    /**
     * Returns the bytes from {@code from} (inclusive) to {@code to} (exclusive), without copying.
     *
     * @throws IllegalStateException if the range is out of bounds
     */
    public Bytes slice(int from, int to) {
        checkRange(from, to);
        if (to - from == size) {
            return this;
        }
        return from == to ? EMPTY : new Bytes(array, offset + from, to - from);
    }

    private void checkRange(int from, int to) {
        if (from < 0 || from > to || to > size) {
            throw new IllegalStateException(
                    "slice [" + from + ", " + to + ") is out of bounds for " + size + " bytes");
        }
    }

    /**
     * Writes all bytes to {@code target}, which must have at least {@link #size()} bytes remaining.
     */
    public void writeTo(ByteBuffer target) {
        target.put(array, offset, size);
    }

    /** Returns a read-only, big-endian view with position 0 and limit {@link #size()}. */
    public ByteBuffer buffer() {
        ByteBuffer view = ByteBuffer.wrap(array, offset, size).asReadOnlyBuffer();
        return size == array.length ? view : view.slice();
    }

    /** Returns a copy of the bytes in a new array. */
    public byte[] toArray() {
        return Arrays.copyOfRange(array, offset, offset + size);
    }

    /**
     * Returns a copy of the bytes from {@code from} (inclusive) to {@code to} (exclusive).
     *
     * @throws IllegalStateException if the range is out of bounds
     */
    public byte[] toArray(int from, int to) {
        checkRange(from, to);
        return Arrays.copyOfRange(array, offset + from, offset + to);
    }

    /** Decodes the bytes as UTF-8. */
    public String text() {
        return new String(array, offset, size, StandardCharsets.UTF_8);
    }

    /** Compares lexicographically, treating bytes as unsigned. */
    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(
                array, offset, offset + size, other.array, other.offset, other.offset + other.size);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes that && size == that.size && compareTo(that) == 0;
    }

    @Override
    public int hashCode() {
        return hash(array, offset, size);
    }

    private static int hash(byte[] array, int offset, int size) {
        int hash = 1;
        for (int i = offset; i < offset + size; i++) {
            hash = 31 * hash + array[i];
        }
        return hash;
    }

    @Override
    public String toString() {
        return size + " bytes";
    }
}
