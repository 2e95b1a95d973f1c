package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The records of a {@link MemoryEngine}, and their encoding as a checkpoint. Not thread-safe. */
final class MemoryTables {

    private final Map<Table, NavigableMap<byte[], byte[]>> tables = new EnumMap<>(Table.class);
    private long bytes;

    static NavigableMap<byte[], byte[]> newTable() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    NavigableMap<byte[], byte[]> of(Table table) {
        return tables.computeIfAbsent(table, ignored -> newTable());
    }

    /** Sets a record, or deletes it if {@code value} is null, and returns the previous value. */
    byte @Nullable [] set(Table table, byte[] key, byte @Nullable [] value) {
        byte[] old = value == null ? of(table).remove(key) : of(table).put(key, value);
        bytes += size(key, value) - size(key, old);
        return old;
    }

    private static long size(byte[] key, byte @Nullable [] value) {
        return value == null ? 0 : 2L * Integer.BYTES + key.length + value.length;
    }

    MemoryTables copy() {
        MemoryTables copy = new MemoryTables();
        for (Table table : Table.values()) {
            for (Map.Entry<byte[], byte[]> record : of(table).entrySet()) {
                var _ = copy.set(table, record.getKey(), record.getValue());
            }
        }
        return copy;
    }

    long bytes() {
        return bytes;
    }

    /** Copies each table as its number of records, then each key and value after its length. */
    Checkpoint checkpoint() {
        ByteBuffer all =
                ByteBuffer.allocate(
                        Math.toIntExact(bytes + (long) Table.values().length * Integer.BYTES));
        for (Table table : Table.values()) {
            all.putInt(of(table).size());
            of(table)
                    .forEach((key, value) ->
                            all.putInt(key.length).put(key).putInt(value.length).put(value));
        }
        return new Checkpoint() {
            @Override
            public long size() {
                return all.capacity();
            }

            @Override
            public void read(long offset, ByteBuffer target) {
                int from = (int) Objects.checkFromIndexSize(offset, target.remaining(), size());
                target.put(all.array(), from, target.remaining());
            }

            @Override
            public void close() {}
        };
    }

    static MemoryTables decode(ByteBuffer checkpoint) {
        MemoryTables decoded = new MemoryTables();
        try {
            for (Table table : Table.values()) {
                for (int left = checkpoint.getInt(); left > 0; left--) {
                    var _ = decoded.set(table, field(checkpoint), field(checkpoint));
                }
            }
        } catch (BufferUnderflowException cut) {
            throw new IllegalArgumentException("invalid checkpoint: it is incomplete", cut);
        }
        if (checkpoint.hasRemaining()) {
            throw new IllegalArgumentException("invalid checkpoint: bytes follow its end");
        }
        return decoded;
    }

    private static byte[] field(ByteBuffer source) {
        int length = source.getInt();
        if (length < 0 || length > source.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] field = new byte[length];
        source.get(field);
        return field;
    }
}
