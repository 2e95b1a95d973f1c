package io.jangada.kv.internal.disk;

import io.jangada.kv.Key;
import io.jangada.kv.Value;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The entries in one slot of {@link HeadCache}, newest first. Their keys and records share one
 * array, since objects would take several times the heap. A set of entries is a bit mask. Each
 * change returns a new bucket.
 */
final class HeadBucket {
    /** Bounds the work of a lookup, even for keys that were chosen to collide. */
    static final int ENTRIES_MAX = 16;

    /** Bounds what a change copies. */
    static final int KEY_BYTES_MAX = 4 << 10;

    /** The size of the key (2) and of the record (1), which follow. */
    private static final int HEADER_BYTES = 3;

    private static final int REFERENCE_BYTES = 4;

    /** The header and the mean padding of an array. */
    private static final int ARRAY_OVERHEAD = 20;

    /** The heap of a slot with an empty bucket. */
    static final int SLOT_BYTES = REFERENCE_BYTES + 32 + 2 * ARRAY_OVERHEAD;

    private static final VarHandle KEY_SIZE =
            MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

    static final HeadBucket EMPTY = new HeadBucket(new byte[0], new byte[0][], 0, 0);

    private final byte[] heads;

    /** For each entry, the value if it is cached and not part of the record. */
    private final byte[] @Nullable [] values;

    private final long valueBytes;

    /**
     * The entries that were read since the clock hand passed. A race only changes what is evicted.
     */
    private int used;

    private HeadBucket(byte[] heads, byte[] @Nullable [] values, long valueBytes, int used) {
        this.heads = heads;
        this.values = values;
        this.valueBytes = valueBytes;
        this.used = used;
    }

    /** Returns the entry of {@code key}, or -1. */
    int find(byte[] key) {
        for (int entry = 0, at = 0; at < heads.length; entry++, at = next(at)) {
            if (Arrays.equals(heads, at + HEADER_BYTES, recordStart(at), key, 0, key.length)) {
                return entry;
            }
        }
        return -1;
    }

    private int recordStart(int at) {
        return at + HEADER_BYTES + (char) KEY_SIZE.get(heads, at);
    }

    private int next(int at) {
        return recordStart(at) + Byte.toUnsignedInt(heads[at + Character.BYTES]);
    }

    /** Decodes an entry, which has {@code key}. */
    StoredVersion head(int entry, Key key, Records records) {
        int at = 0;
        for (int skipped = 0; skipped < entry; skipped++) {
            at = next(at);
        }
        byte[] value = values[entry];
        return records.version(
                key, heads, recordStart(at), next(at), value == null ? null : Value.wrap(value));
    }

    byte @Nullable [] value(int entry) {
        return values[entry];
    }

    void markUsed(int entry) {
        if (!contains(used, entry)) {
            used |= 1 << entry;
        }
    }

    /** Returns the entries that were read since the last call. */
    int takeUsed() {
        int taken = used;
        used = 0;
        return taken;
    }

    private static boolean contains(int entries, int entry) {
        return (entries & (1 << entry)) != 0;
    }

    private int allBut(byte[] key) {
        int all = (1 << values.length) - 1;
        int entry = find(key);
        return entry < 0 ? all : all - (1 << entry);
    }

    /**
     * Replaces the entry of {@code key}, or the oldest if the bucket is full. A record has fewer
     * than 256 bytes.
     */
    HeadBucket with(byte[] key, byte[] record, byte @Nullable [] value) {
        int kept = allBut(key);
        HeadBucket copy =
                copy(
                        Integer.bitCount(kept) == ENTRIES_MAX ? kept >>> 1 : kept,
                        HEADER_BYTES + key.length + record.length,
                        value);
        KEY_SIZE.set(copy.heads, 0, (char) key.length);
        copy.heads[Character.BYTES] = (byte) record.length;
        System.arraycopy(key, 0, copy.heads, HEADER_BYTES, key.length);
        System.arraycopy(record, 0, copy.heads, HEADER_BYTES + key.length, record.length);
        return copy;
    }

    HeadBucket without(byte[] key) {
        return retain(allBut(key));
    }

    HeadBucket retain(int kept) {
        return copy(kept, 0, null);
    }

    /** Keeps all heads, and the values of the given entries. */
    HeadBucket retainValues(int kept) {
        byte[] @Nullable [] copy = new byte[values.length][];
        long bytes = 0;
        for (int entry = 0; entry < copy.length; entry++) {
            if (contains(kept, entry)) {
                copy[entry] = values[entry];
                bytes += cost(values[entry]);
            }
        }
        return new HeadBucket(heads, copy, bytes, used);
    }

    /** Copies the given entries, after room for a new one unless {@code newBytes} is 0. */
    private HeadBucket copy(int kept, int newBytes, byte @Nullable [] newValue) {
        int size = newBytes;
        long bytes = valueBytes + cost(newValue);
        for (int entry = 0, at = 0; at < heads.length; entry++, at = next(at)) {
            if (contains(kept, entry)) {
                size += next(at) - at;
            } else {
                bytes -= cost(values[entry]);
            }
        }
        int count = newBytes == 0 ? 0 : 1;
        HeadBucket copy =
                new HeadBucket(
                        new byte[size], new byte[count + Integer.bitCount(kept)][], bytes, 0);
        if (newValue != null) {
            copy.values[0] = newValue;
        }
        int filled = newBytes;
        for (int entry = 0, at = 0; at < heads.length; entry++, at = next(at)) {
            if (contains(kept, entry)) {
                int length = next(at) - at;
                System.arraycopy(heads, at, copy.heads, filled, length);
                filled += length;
                copy.used |= contains(used, entry) ? 1 << count : 0;
                copy.values[count++] = values[entry];
            }
        }
        return copy;
    }

    private static long cost(byte @Nullable [] value) {
        return value == null ? 0 : ARRAY_OVERHEAD + (long) value.length;
    }

    long headBytes() {
        return heads.length + (long) REFERENCE_BYTES * values.length;
    }

    long valueBytes() {
        return valueBytes;
    }
}
