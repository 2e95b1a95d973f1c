package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Writes that an engine applies atomically and in order. The batch and the engine keep the arrays,
 * so the caller must not modify them afterwards. Not thread-safe.
 */
public final class WriteBatch {

    private final List<Write> writes = new ArrayList<>();
    private long bytes;

    /** One put or delete. */
    public static final class Write {
        private final Table table;
        private final byte[] key;
        private final byte @Nullable [] value;

        private Write(Table table, byte[] key, byte @Nullable [] value) {
            this.table = table;
            this.key = key;
            this.value = value;
        }

        public Table table() {
            return table;
        }

        public byte[] key() {
            return key;
        }

        /** The new value; null for a delete. */
        public byte @Nullable [] value() {
            return value;
        }
    }

    /** Sets the value of a key. */
    public void put(Table table, byte[] key, byte[] value) {
        writes.add(new Write(table, key, value));
        bytes += key.length + (long) value.length;
    }

    /** Deletes a key, whether or not it exists. */
    public void delete(Table table, byte[] key) {
        writes.add(new Write(table, key, null));
        bytes += key.length;
    }

    /** A read-only view of the writes, in order. */
    public List<Write> writes() {
        return Collections.unmodifiableList(writes);
    }

    /** The total size of the keys and values. */
    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return writes.isEmpty();
    }

    /** Removes all writes. */
    public void clear() {
        writes.clear();
        bytes = 0;
    }
}
