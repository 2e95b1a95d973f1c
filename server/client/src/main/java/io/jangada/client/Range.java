package io.jangada.client;

import com.google.protobuf.ByteString;

/**
 * A range of keys in byte order, from {@code key} up to but not including {@code end}. Methods that
 * take strings encode them as UTF-8.
 *
 * @param end empty for the single key {@code key}; one zero byte for all keys from {@code key} on
 */
public record Range(ByteString key, ByteString end) {

    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    /** Returns the range that holds exactly one key. */
    public static Range key(ByteString key) {
        return new Range(key, ByteString.EMPTY);
    }

    /** Returns the range that holds exactly one key. */
    public static Range key(String key) {
        return key(ByteString.copyFromUtf8(key));
    }

    /** Returns the keys from {@code key} up to but not including {@code end}. */
    public static Range between(ByteString key, ByteString end) {
        return new Range(key, end);
    }

    /** Returns the keys from {@code key} up to but not including {@code end}. */
    public static Range between(String key, String end) {
        return between(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(end));
    }

    /** Returns all keys from {@code key} on; all keys if it is empty. */
    public static Range from(ByteString key) {
        return new Range(key.isEmpty() ? ZERO : key, ZERO);
    }

    /** Returns all keys from {@code key} on; all keys if it is empty. */
    public static Range from(String key) {
        return from(ByteString.copyFromUtf8(key));
    }

    /** Returns the keys that start with {@code prefix}; all keys if it is empty. */
    public static Range prefix(ByteString prefix) {
        return prefix.isEmpty() ? from(prefix) : new Range(prefix, successor(prefix));
    }

    /** Returns the keys that start with {@code prefix}; all keys if it is empty. */
    public static Range prefix(String prefix) {
        return prefix(ByteString.copyFromUtf8(prefix));
    }

    /** Returns whether the range has no upper bound. */
    boolean isOpenEnded() {
        return end.equals(ZERO);
    }

    /**
     * Returns the first key after all keys with the prefix, by incrementing its last byte below
     * 0xff.
     */
    private static ByteString successor(ByteString prefix) {
        for (int i = prefix.size() - 1; i >= 0; i--) {
            int value = prefix.byteAt(i) & 0xff;
            if (value < 0xff) {
                byte[] next = {(byte) (value + 1)};
                return prefix.substring(0, i).concat(ByteString.copyFrom(next));
            }
        }
        return ZERO;
    }
}
