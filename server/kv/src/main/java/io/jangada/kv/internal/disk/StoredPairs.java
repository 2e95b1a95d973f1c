package io.jangada.kv.internal.disk;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.record.PackedVersions.Numbers;
import io.jangada.kv.internal.record.PairSizes;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.VersionIndex;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;

/**
 * A list of pairs that stay on disk until {@link #get} or {@link #read} loads them. A store returns
 * it where a result outgrows {@code ResultBudget.streamAbove}.
 *
 * <p>If {@link #scanBytes} is 0, the list takes about 8 to 16 bytes of heap for each pair, or up to
 * 256 KiB if it is short, or what its keys were granted, and only {@link #get} reads the disk.
 * Otherwise it takes constant memory and finds its pairs by scanning again. Every method that takes
 * an index may then wait for the disk and throw as {@link #get} does, and is fast only if the
 * indexes do not fall.
 *
 * <p>The list pins its versions until it is closed, so the receiver of a result must {@link
 * #release} it. Any thread may read or close the list. It is unmodifiable.
 */
public final class StoredPairs extends AbstractList<KeyValue> implements AutoCloseable {

    private final VersionIndex versions;
    private final PairSizes sizes;
    private final boolean keysOnly;
    private final VersionReader reader;
    private final RevisionPin pin;

    /** Takes over {@code pin}. */
    public StoredPairs(
            VersionIndex versions, PairSizes sizes, VersionReader reader, RevisionPin pin) {
        this.versions = versions;
        this.sizes = sizes;
        this.keysOnly = sizes.keysOnly();
        this.reader = reader;
        this.pin = pin;
    }

    /**
     * Returns whether the value of a put's previous pair is still on disk. Each use of the value,
     * except of its size, then reads it as {@link #get} does, until the result is released.
     */
    public static boolean isStored(KeyValue previous) {
        return previous.value().external() instanceof StoredValue;
    }

    /**
     * Returns the size of a result: the key, the value and 256 bytes for each pair in it. The quota
     * counts a stored version in the same way.
     */
    public static long bytesOf(Result result) {
        return switch (result) {
            case Result.PutResult put -> put.prev() == null ? 0 : SizeAccounting.cost(put.prev());
            case Result.DeleteResult delete -> bytesOf(delete.prevs());
            case Result.RangeResult range -> bytesOf(range.kvs());
            case Result.TxnResult txn -> {
                long sum = 0;
                for (int i = 0; i < txn.results().size(); i++) {
                    sum += bytesOf(txn.results().get(i));
                }
                yield sum;
            }
            case Result.CompactResult _, Result.Done _, Refusal _ -> 0;
        };
    }

    public static long bytesOf(List<KeyValue> pairs) {
        if (pairs instanceof StoredPairs stored) {
            return stored.bytes();
        }
        long sum = 0;
        for (KeyValue pair : pairs) {
            sum += SizeAccounting.cost(pair);
        }
        return sum;
    }

    /** Returns the size of the keys and the values alone. It reads nothing from disk. */
    public static long payloadBytesOf(List<KeyValue> pairs) {
        return bytesOf(pairs) - SizeAccounting.OVERHEAD * pairs.size();
    }

    /**
     * Releases every list of this class and every {@linkplain #isStored stored value} in {@code
     * result}, also in nested transactions.
     */
    public static void release(Result result) {
        switch (result) {
            case Result.RangeResult range -> release(range.kvs());
            case Result.DeleteResult delete -> release(delete.prevs());
            case Result.TxnResult txn -> txn.results().forEach(StoredPairs::release);
            case Result.PutResult put -> releaseValue(put.prev());
            case Result.CompactResult _, Result.Done _, Refusal _ -> {}
        }
    }

    private static void releaseValue(@Nullable KeyValue previous) {
        if (previous != null && previous.value().external() instanceof StoredValue stored) {
            stored.pin().close();
        }
    }

    private static void release(List<KeyValue> pairs) {
        if (pairs instanceof StoredPairs stored) {
            stored.close();
        }
    }

    /**
     * Reads a pair, and may wait for the disk.
     *
     * @throws IllegalStateException if the list is closed
     * @throws io.jangada.kv.engine.EngineException if the engine fails
     */
    @Override
    public KeyValue get(int index) {
        return read(index, 0).loadAll().getFirst();
    }

    /**
     * Reads the key at {@code from}, and as many after it as fit into {@code bytesMax}, as {@link
     * #bytes} counts them. A value that fits {@link ValueScan#SCRATCH_BYTES} takes none of that.
     * The scan reads the values while this list is open, and throws as {@link #get} does.
     */
    public ValueScan read(int from, long bytesMax) {
        pin.requireOpen();
        List<StoredVersion> batch = new ArrayList<>();
        long room = bytesMax;
        // Looking beyond a full batch would make a list that scans hold a second long key.
        for (int index = from; index == from || (room > 0 && index < size()); index++) {
            room -= cost(versions.numbers(index));
            if (room < 0 && index > from) {
                break;
            }
            batch.add(versions.version(index));
        }
        return reader.scanValues(batch, keysOnly);
    }

    private long cost(Numbers pair) {
        boolean ownsArray = !keysOnly && pair.valueSize() > ValueScan.SCRATCH_BYTES;
        return SizeAccounting.OVERHEAD + pair.keySize() + (ownsArray ? pair.valueSize() : 0);
    }

    @Override
    public int size() {
        return versions.size();
    }

    /** The size of all pairs, as {@link #bytesOf} counts it. */
    public long bytes() {
        return sizes.bytes();
    }

    /**
     * The size of all pairs as a repeated {@code mvccpb.KeyValue} field of etcd's API, in
     * protobuf's encoding, with their tags and lengths. It needs no scan.
     */
    public long encodedBytes() {
        return sizes.encodedBytes();
    }

    /** The size of the largest pair in that encoding, without its tag and length. */
    public int largestEncodedBytes() {
        return sizes.largestEncodedBytes();
    }

    /** About how much heap this list takes. */
    public long heapBytes() {
        return versions.heapBytes();
    }

    /**
     * About how much more heap the list takes until its last pair has been read; 0 if it does not
     * scan.
     */
    public long scanBytes() {
        return versions.scanBytes();
    }

    /** Describes the list without reading it. */
    @Override
    public String toString() {
        return size() + " stored pairs of " + bytes() + " bytes";
    }

    /** Releases the versions. Idempotent. */
    @Override
    public void close() {
        pin.close();
    }
}
