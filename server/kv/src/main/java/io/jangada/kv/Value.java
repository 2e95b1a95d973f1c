package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable value, possibly empty, ordered lexicographically by unsigned bytes. It is on the
 * heap, unless a caller has asked for a streamed result.
 */
public final class Value implements Comparable<Value> {

    /** The value of zero bytes. */
    public static final Value EMPTY = new Value(new byte[0]);

    /** A byte array or an {@link ExternalValue}. A second field would enlarge every value. */
    private final Object content;

    private Value(Object content) {
        this.content = content;
    }

    /** Copies the remaining bytes of {@code source} without changing its position. */
    public static Value copyOf(ByteBuffer source) {
        int size = source.remaining();
        if (size == 0) {
            return EMPTY;
        }
        byte[] bytes = new byte[size];
        source.get(source.position(), bytes);
        return new Value(bytes);
    }

    /** The UTF-8 bytes of {@code text}. */
    public static Value of(String text) {
        return new Value(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Takes ownership of {@code bytes}, which nothing may modify afterwards. */
    public static Value wrap(byte[] bytes) {
        return new Value(bytes);
    }

    public static Value wrap(ExternalValue content) {
        return new Value(content);
    }

    /** Null if the bytes are on the heap. */
    public @Nullable ExternalValue external() {
        return content instanceof ExternalValue external ? external : null;
    }

    /** The bytes themselves, which the caller must not modify. */
    public byte[] array() {
        return content instanceof byte[] bytes ? bytes : ((ExternalValue) content).read();
    }

    /** The number of bytes. */
    public int size() {
        return content instanceof byte[] bytes ? bytes.length : ((ExternalValue) content).size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /** Writes all bytes to {@code target}, which must have {@link #size} bytes remaining. */
    public void writeTo(ByteBuffer target) {
        if (content instanceof byte[] bytes) {
            target.put(bytes);
        } else {
            ((ExternalValue) content).writeTo(target);
        }
    }

    /** A read-only view of all bytes. */
    public ByteBuffer buffer() {
        return ByteBuffer.wrap(array()).asReadOnlyBuffer();
    }

    @Override
    public int compareTo(Value other) {
        return Arrays.compareUnsigned(array(), other.array());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Value value && Arrays.equals(array(), value.array());
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array());
    }

    /**
     * Decodes the bytes as UTF-8, with replacement characters for invalid ones. For display only.
     */
    @Override
    public String toString() {
        return new String(array(), StandardCharsets.UTF_8);
    }
}
