package io.jangada.kv.internal.disk;

import io.jangada.kv.Key;
import io.jangada.kv.Value;
import io.jangada.kv.internal.record.CorruptionLatch;
import io.jangada.kv.internal.record.EncodedVersion;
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

    private static final CorruptionLatch CORRUPTION = new CorruptionLatch();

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
    private int find(byte[] key) {
        for (int entry = 0, at = 0; entry < values.length; entry++, at = next(at)) {
            int from = at + HEADER_BYTES;
            int to = from + (char) KEY_SIZE.get(heads, at);
            if (Arrays.equals(heads, from, to, key, 0, key.length)) {
                return entry;
            }
        }
        return -1;
    }

    /** The offset of an entry, which may be the one after the last. */
    private int start(int entry) {
        int at = 0;
        for (int skipped = 0; skipped < entry; skipped++) {
            at = next(at);
        }
        return at;
    }

    private int next(int at) {
        int recordBytes = Byte.toUnsignedInt(heads[at + Character.BYTES]);
        return at + HEADER_BYTES + (char) KEY_SIZE.get(heads, at) + recordBytes;
    }

    /** The newest version of {@code key}, if this bucket holds it. It then counts as read. */
    @Nullable StoredVersion head(Key key) {
        int entry = find(key.array());
        if (entry < 0) {
            return null;
        }
        if ((used & (1 << entry)) == 0) {
            used |= 1 << entry;
        }
        Value value = values[entry] == null ? null : Value.wrap(values[entry]);
        return read(entry, key, new EncodedVersion(CORRUPTION)).decode(value);
    }

    /** Moves {@code head} to the newest version of {@code key}, if this bucket holds it. */
    boolean tryRead(Key key, EncodedVersion head) {
        int entry = find(key.array());
        if (entry >= 0) {
            read(entry, key, head);
        }
        return entry >= 0;
    }

    private EncodedVersion read(int entry, Key key, EncodedVersion head) {
        int at = start(entry);
        return head.read(key, heads, at + HEADER_BYTES + key.size(), next(at));
    }

    boolean hasValue(Key key) {
        int entry = valueBytes == 0 ? -1 : find(key.array());
        return entry >= 0 && values[entry] != null;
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

    /**
     * Replaces the entry of {@code key}, or the oldest if the bucket is full. A record has fewer
     * than 256 bytes.
     */
    HeadBucket with(byte[] key, byte[] record, byte @Nullable [] value) {
        int found = find(key);
        int dropped = found >= 0 ? found : Math.min(values.length, ENTRIES_MAX - 1);
        int gap = start(dropped);
        int rest = gap == heads.length ? gap : next(gap);
        int added = HEADER_BYTES + key.length + record.length;
        byte[] newHeads = new byte[added + gap + heads.length - rest];
        KEY_SIZE.set(newHeads, 0, (char) key.length);
        newHeads[Character.BYTES] = (byte) record.length;
        System.arraycopy(key, 0, newHeads, HEADER_BYTES, key.length);
        System.arraycopy(record, 0, newHeads, HEADER_BYTES + key.length, record.length);
        System.arraycopy(heads, 0, newHeads, added, gap);
        System.arraycopy(heads, rest, newHeads, added + gap, heads.length - rest);

        byte[] @Nullable [] newValues = Arrays.copyOf(values, Math.max(values.length, dropped + 1));
        long bytes = valueBytes + cost(value) - cost(newValues[dropped]);
        System.arraycopy(values, 0, newValues, 1, dropped);
        newValues[0] = value;
        int newer = used & ((1 << dropped) - 1);
        return new HeadBucket(newHeads, newValues, bytes, (newer << 1) | (used & (-2 << dropped)));
    }

    HeadBucket without(byte[] key) {
        int entry = find(key);
        return retain(entry < 0 ? -1 : ~(1 << entry));
    }

    /** Keeps the given entries. */
    HeadBucket retain(int kept) {
        byte[] newHeads = new byte[heads.length];
        byte[] @Nullable [] newValues = new byte[values.length][];
        int filled = 0;
        int count = 0;
        int newUsed = 0;
        long bytes = 0;
        for (int entry = 0, at = 0; entry < values.length; entry++, at = next(at)) {
            if (contains(kept, entry)) {
                System.arraycopy(heads, at, newHeads, filled, next(at) - at);
                filled += next(at) - at;
                newUsed |= contains(used, entry) ? 1 << count : 0;
                bytes += cost(values[entry]);
                newValues[count++] = values[entry];
            }
        }
        return new HeadBucket(
                Arrays.copyOf(newHeads, filled), Arrays.copyOf(newValues, count), bytes, newUsed);
    }

    /** Keeps all heads, and the values of the given entries. */
    HeadBucket retainValues(int kept) {
        byte[] @Nullable [] copy = new byte[values.length][];
        long bytes = 0;
        for (int rest = kept; rest != 0; rest &= rest - 1) {
            int entry = Integer.numberOfTrailingZeros(rest);
            copy[entry] = values[entry];
            bytes += cost(values[entry]);
        }
        return new HeadBucket(heads, copy, bytes, used);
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
