package io.jangada.kv;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable key, ordered lexicographically by unsigned bytes. It may be empty, but {@link
 * RequestValidator} rejects requests with an empty key, so none is ever stored.
 */
public final class Key implements Comparable<Key> {

    /** The key of zero bytes. */
    public static final Key EMPTY = new Key(new byte[0]);

    private final byte[] bytes;

    private Key(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Copies the remaining bytes of {@code source} without changing its position. */
    public static Key copyOf(ByteBuffer source) {
        int size = source.remaining();
        if (size == 0) {
            return EMPTY;
        }
        byte[] bytes = new byte[size];
        source.get(source.position(), bytes);
        return new Key(bytes);
    }

    /** The UTF-8 bytes of {@code text}. */
    public static Key of(String text) {
        return new Key(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Takes ownership of {@code bytes}, which nothing may modify afterwards. */
    public static Key wrap(byte[] bytes) {
        return new Key(bytes);
    }

    /** The bytes themselves, which the caller must not modify. */
    public byte[] array() {
        return bytes;
    }

    /** The number of bytes. */
    public int size() {
        return bytes.length;
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /** The byte at {@code position}, as a number from 0 to 255. */
    public int at(int position) {
        return Byte.toUnsignedInt(bytes[position]);
    }

    /** Writes all bytes to {@code target}, which must have {@link #size} bytes remaining. */
    public void writeTo(ByteBuffer target) {
        target.put(bytes);
    }

    /** A read-only view of all bytes. */
    public ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    /** The smallest key above this one: the same bytes followed by a zero byte. */
    public Key successor() {
        return new Key(Arrays.copyOf(bytes, bytes.length + 1));
    }

    /**
     * The smallest key above all keys with this prefix: the last byte below 0xff is incremented and
     * the rest dropped. Returns {@link #EMPTY} if there is no such byte, and hence no such key.
     */
    Key prefixEnd() {
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (bytes[i] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(bytes, i + 1);
                end[i]++;
                return new Key(end);
            }
        }
        return EMPTY;
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /**
     * Decodes the bytes as UTF-8, with replacement characters for invalid ones. For display only.
     */
    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
