package io.jangada.kv;

/**
 * A key range, expressed as in the etcd API by a key and a range end.
 *
 * @param key the first key; a single zero byte for a range of all keys
 * @param end empty for the single key {@code key}; a single zero byte for all keys from {@code key}
 *     on; otherwise the exclusive upper bound, so that the range is empty if {@code end <= key}
 */
public record KeyRange(Key key, Key end) {

    private static final Key ZERO = Key.EMPTY.successor();

    /** The range of all keys. */
    public static final KeyRange ALL = new KeyRange(ZERO, ZERO);

    /** Returns the range that contains only {@code key}. */
    public static KeyRange of(Key key) {
        return new KeyRange(key, Key.EMPTY);
    }

    /** Returns the range from {@code key} (inclusive) to {@code end} (exclusive). */
    public static KeyRange of(Key key, Key end) {
        return new KeyRange(key, end);
    }

    /** Every key from {@code key} on. */
    public static KeyRange from(Key key) {
        return new KeyRange(key, ZERO);
    }

    /** Every key that starts with {@code prefix}; with an empty prefix that is every key. */
    public static KeyRange prefix(Key prefix) {
        if (prefix.isEmpty()) {
            return ALL;
        }
        Key end = prefix.prefixEnd();
        return new KeyRange(prefix, end.isEmpty() ? ZERO : end);
    }

    /** Whether this names a single key rather than a range. */
    public boolean isSingleKey() {
        return end.isEmpty();
    }

    /** Whether this range has no upper bound. */
    public boolean isOpen() {
        return end.size() == 1 && end.at(0) == 0;
    }

    /** Whether {@code candidate} is in this range. */
    public boolean contains(Key candidate) {
        if (isSingleKey()) {
            return candidate.equals(key);
        }
        return candidate.compareTo(key) >= 0 && (isOpen() || candidate.compareTo(end) < 0);
    }
}
