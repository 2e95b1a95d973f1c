package io.jangada.kv.internal.disk;

import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.ValueRecords;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Reads the values for one batch of a list, a hash or a snapshot, in the order of the batch. Where
 * the records lie in that order too, it walks them with one iterator. It caches only a value that
 * it reads alone. Used by one thread at a time, which must have pinned the versions, and must close
 * the scan before it waits. A read after that opens it again.
 */
public final class ValueScan implements AutoCloseable {

    /** The size of a scratch array that takes most values, and stays in the CPU's cache. */
    public static final int SCRATCH_BYTES = 16 << 10;

    private static final byte[] NO_BYTES = {};

    /** After so many misses the iterator passes the cached values too, for less than a probe. */
    private static final int CACHE_MISSES_MAX = 8;

    private final VersionReader reader;
    private final HeadCache cache;
    private final List<? extends KeyVersion> batch;
    private final boolean keysOnly;
    private final boolean keysAscend;
    private final boolean idsAreAdjacent;

    /** Each is opened by its first read. */
    private EngineReader.@Nullable Lookup byKey;

    private EngineReader.@Nullable Lookup byId;
    private int cacheMisses;

    ValueScan(
            VersionReader reader,
            HeadCache cache,
            List<? extends KeyVersion> batch,
            boolean keysOnly) {
        this.reader = reader;
        this.cache = cache;
        this.batch = batch;
        this.keysOnly = keysOnly;
        boolean keys = !keysOnly;
        boolean ids = !keysOnly;
        for (int i = 1; i < batch.size() && (keys || ids); i++) {
            StoredVersion last = (StoredVersion) batch.get(i - 1);
            StoredVersion next = (StoredVersion) batch.get(i);
            keys = keys && last.key().compareTo(next.key()) <= 0;
            ids = ids && next.id() == last.id() + 1;
        }
        keysAscend = keys;
        idsAreAdjacent = ids;
    }

    public int size() {
        return batch.size();
    }

    public KeyVersion version(int index) {
        return batch.get(index);
    }

    /** The size of a version's value; 0 if only keys are wanted. */
    public int valueSize(int index) {
        return keysOnly ? 0 : batch.get(index).valueSize();
    }

    /** Returns all pairs, each with a value of its own, and closes the scan. */
    public List<KeyValue> loadAll() {
        KeyValue[] pairs = new KeyValue[batch.size()];
        try {
            for (int i = 0; i < pairs.length; i++) {
                pairs[i] = KeyVersion.withValue(batch.get(i), Value.wrap(read(i, NO_BYTES)));
            }
        } finally {
            close();
        }
        return List.of(pairs);
    }

    /**
     * Returns an array that begins with the value, and that the caller must not modify.
     *
     * @param scratch is filled and returned if the value is not on the heap, and fits
     */
    public byte[] read(int index, byte[] scratch) {
        if (keysOnly) {
            return NO_BYTES;
        }
        StoredVersion version = (StoredVersion) batch.get(index);
        if (batch.size() == 1) {
            return reader.load(version).value().array(); // A get caches its value.
        }
        boolean ordered = ValueRecords.isOrdered(version.valueSize());
        Value known = version.value();
        // The iterator would also have to pass the older versions of a key.
        if (known == null
                && (cacheMisses < CACHE_MISSES_MAX
                        || !(ordered ? keysAscend && version.version() == 1 : idsAreAdjacent))) {
            known = cache.value(version);
        }
        if (known != null) {
            return known.array();
        }
        cacheMisses++;
        if (ordered && reader.values().isMigrating()) {
            return reader.readStored(version).array();
        }
        byte[] target =
                version.valueSize() <= scratch.length ? scratch : new byte[version.valueSize()];
        if (ordered) {
            byKey = byKey == null ? open(Table.ORDERED_VALUES, keysAscend) : byKey;
            reader.checkSize(
                    version, byKey.read(Records.valueKey(version.key(), version.id()), target));
        } else {
            byId = byId == null ? open(Table.VALUES, idsAreAdjacent) : byId;
            reader.checkSize(version, byId.read(Records.valueKey(version.id()), target));
        }
        return target;
    }

    private EngineReader.Lookup open(Table table, boolean adjacent) {
        return reader.lookup(table, adjacent ? batch.size() : 0);
    }

    @Override
    public void close() {
        if (byKey != null) {
            byKey.close();
            byKey = null;
        }
        if (byId != null) {
            byId.close();
            byId = null;
        }
    }
}
