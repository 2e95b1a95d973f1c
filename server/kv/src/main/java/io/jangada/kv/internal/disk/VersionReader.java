package io.jangada.kv.internal.disk;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.EngineReader.Lookup;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.record.EncodedVersion;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.ValueRecords;
import io.jangada.kv.store.ResultBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Reads versions from an engine, through the write buffer and the cache of newest versions. Any
 * thread may use it for the revisions that it has pinned, and may or may not see keys that were
 * added after them.
 */
public final class VersionReader {

    private static final int HEAD_BYTES_MAX = 255;

    private final VersionStorage storage;
    private final EngineReader engine;
    private final Records records;
    private final HeadCache cache;

    /** The pin that protects what is read, if another thread may close it. */
    private final @Nullable RevisionPin pin;

    public VersionReader(
            VersionStorage storage,
            EngineReader engine,
            Records records,
            HeadCache cache,
            @Nullable RevisionPin pin) {
        this.storage = storage;
        this.engine = engine;
        this.records = records;
        this.cache = cache;
        this.pin = pin;
    }

    Records records() {
        return records;
    }

    ValueRecords values() {
        return storage.values();
    }

    EngineMemory memory() {
        return storage.memory();
    }

    RecordCursor cursor(Table table, byte[] from, byte @Nullable [] to) {
        return new RecordCursor(engine, table, from, to, storage.memory().readAheadBytes());
    }

    Lookup lookup(Table table, int adjacentKeys) {
        return engine.lookup(table, adjacentKeys);
    }

    ValueScan scanValues(List<? extends KeyVersion> batch, boolean keysOnly) {
        return new ValueScan(this, cache, batch, keysOnly);
    }

    /** Returns the exception for a record that must exist. */
    RuntimeException missing(String what) {
        if (pin != null) {
            pin.requireOpen(); // garbage collection may then have removed the record
        }
        return storage.corruption().missing(what);
    }

    /** The versions of a key; null if it has none. */
    public @Nullable KeyVersions get(Key key) {
        StoredVersion head = newest(key);
        return head == null ? null : new KeyVersions(this, head);
    }

    /** The newest version or tombstone of a key; null if it has none. */
    public @Nullable StoredVersion newest(Key key) {
        int slot = cache.slotOf(key);
        HeadBucket seen = cache.bucket(slot);
        StoredVersion head = seen.head(key);
        if (head == null) {
            if (cache.isAbsent(seen, key)) {
                return null;
            }
            byte[] record = engine.get(Table.KEYS, Records.headKey(key));
            if (record == null) {
                cache.markAbsent(seen, key);
                return null;
            }
            head = records.version(key, record);
            cache.fill(slot, seen, head);
        }
        return head;
    }

    /** Moves {@code head} to what {@link #newest} would return, for the writer that replaces it. */
    public @Nullable EncodedVersion readNewest(Key key, EncodedVersion head) {
        HeadBucket seen = cache.bucket(cache.slotOf(key));
        if (seen.tryRead(key, head)) {
            return head;
        }
        byte[] record =
                cache.isAbsent(seen, key) ? null : engine.get(Table.KEYS, Records.headKey(key));
        return record == null ? null : head.read(key, record);
    }

    /** Returns the newest version of each of a lease's ascending keys, and caches none. */
    public List<StoredVersion> newestOfLeased(List<Key> keys) {
        List<StoredVersion> found = new ArrayList<>(keys.size());
        byte[] scratch = new byte[HEAD_BYTES_MAX];
        try (var heads = lookup(Table.KEYS, keys.size())) {
            for (Key key : keys) {
                StoredVersion head = cache.bucket(cache.slotOf(key)).head(key);
                int size = head == null ? heads.read(Records.headKey(key), scratch) : Lookup.ABSENT;
                if (size != Lookup.ABSENT) {
                    head = records.version(key, Arrays.copyOf(scratch, size));
                }
                if (head == null) {
                    throw missing("a key that is attached to a lease");
                }
                found.add(head);
            }
        }
        return found;
    }

    /** The keys of an interval, in order. */
    public Iterable<KeyVersions> in(KeyInterval interval) {
        if (interval.isEmpty()) {
            return List.of();
        }
        return () -> heads(interval).map(record -> new KeyVersions(this, head(record)));
    }

    RecordCursor heads(KeyInterval interval) {
        Key end = interval.end();
        return cursor(
                Table.KEYS,
                Records.headKey(interval.start()),
                end == null ? Records.HEADS_END : Records.headKey(end));
    }

    StoredVersion head(RecordCursor.Entry record) {
        return records.version(Records.keyOfHead(record.key()), record.value());
    }

    /**
     * The versions that are live at {@code revision}, in key order.
     *
     * @param wanted how many the caller expects to need, which only limits what is read ahead
     */
    public Iterable<StoredVersion> live(KeyInterval interval, long revision, long wanted) {
        return () -> new IndexedKeys(storage, this, revision).live(interval, wanted);
    }

    /** Counts the keys that are live at {@code revision}. */
    public IndexedKeys counter(long revision) {
        return new IndexedKeys(storage, this, revision);
    }

    /** For each head, its key's newest version up to {@code revision}, or else its first one. */
    List<StoredVersion> at(List<StoredVersion> heads, long revision) {
        Position end = Position.startOf(revision + 1);
        List<StoredVersion> versions = new ArrayList<>(heads.size());
        List<Integer> apart = new ArrayList<>();
        List<byte[]> from = new ArrayList<>();
        List<byte[]> to = new ArrayList<>();
        for (StoredVersion head : heads) {
            StoredVersion version = records.descend(head, end);
            if (!version.isBefore(end) && version.hasPrevious()) {
                apart.add(versions.size());
                from.add(Records.historyKey(head.key(), end.revision(), end.slot()));
                to.add(Records.historyKey(head.key(), version.modRevision(), version.id() + 1));
            }
            versions.add(version);
        }
        if (!apart.isEmpty()) {
            Iterator<byte @Nullable []> stored =
                    engine.firstOfEach(Table.KEYS, from, to).iterator();
            for (int i : apart) {
                byte[] record = stored.next();
                StoredVersion head = heads.get(i);
                if (record == null) {
                    throw missing("a version before revision " + head.modRevision());
                }
                versions.set(i, records.descend(records.version(head.key(), record), end));
            }
        }
        return versions;
    }

    /** Returns {@code version} with its value. */
    public KeyValue load(KeyVersion version) {
        if (version instanceof StoredVersion stored) {
            Value value = stored.value();
            return KeyVersion.withValue(stored, value == null ? readValue(stored) : value);
        }
        return (KeyValue) version;
    }

    /** Returns the pairs of {@code versions}. Their values are fetched together. */
    public List<KeyValue> loadAll(List<? extends KeyVersion> versions, boolean keysOnly) {
        return scanValues(versions, keysOnly).loadAll();
    }

    /**
     * Returns a version that the current command replaces, for its result. Where {@code budget}
     * allows that, the value stays on disk until it is used. Only the writer may call this.
     */
    public KeyValue loadReplaced(KeyVersion version, ResultBudget budget) {
        StoredVersion stored = (StoredVersion) version;
        if (!budget.isStreaming() || stored.isInline()) {
            return load(stored);
        }
        RevisionPin replaced = storage.retain(storage.completedRevision());
        budget.addPin(replaced);
        // A cached value is dropped, as the result would keep it after its eviction.
        StoredValue value = new StoredValue(stored.with(null), storage.reader(replaced), replaced);
        return KeyVersion.withValue(stored, Value.wrap(value));
    }

    private Value readValue(StoredVersion version) {
        int slot = cache.slotOf(version.key());
        HeadBucket seen = cache.bucket(slot);
        StoredVersion head = seen.head(version.key());
        if (head == null || head.id() != version.id()) {
            return readStored(version);
        }
        Value value = head.value();
        if (value == null) {
            value = readStored(version);
            if (cache.fits(value.size())) {
                cache.fill(slot, seen, head.with(value));
            }
        }
        return value;
    }

    Value readStored(StoredVersion version) {
        byte[] record = values().get(engine, version);
        checkSize(version, record == null ? Lookup.ABSENT : record.length);
        return Value.wrap(requireNonNull(record));
    }

    /** Throws unless the value that was read for {@code version} has the size that it states. */
    void checkSize(StoredVersion version, int size) {
        if (size == Lookup.ABSENT) {
            throw missing("a value of revision " + version.modRevision());
        }
        if (size != version.valueSize()) {
            throw storage.corruption()
                    .record(
                            "a value of revision %d has %d bytes, expected %d"
                                    .formatted(version.modRevision(), size, version.valueSize()));
        }
    }

    /** Reads the newest version of the key of {@code version}, and leaves the cache alone. */
    StoredVersion readHead(StoredVersion version) {
        byte[] record = engine.get(Table.KEYS, Records.headKey(version.key()));
        if (record == null) {
            throw missing("a key that was written in revision " + version.modRevision());
        }
        return records.version(version.key(), record);
    }

    /** Reads the record under the history key of {@code successor}; null if there is none. */
    @Nullable StoredVersion readApart(StoredVersion successor) {
        byte[] record = engine.get(Table.KEYS, Records.historyKey(successor));
        return record == null ? null : records.version(successor.key(), record);
    }

    /** Reads the version that a change has replaced, which must be stored. */
    StoredVersion readReplaced(StoredVersion change) {
        StoredVersion replaced = upTo(change).before(Position.of(change));
        if (replaced == null) {
            throw missing("a version before revision " + change.modRevision());
        }
        return replaced;
    }

    /** The versions of a key, up to that of a change or further. It leaves the cache alone. */
    private KeyVersions upTo(StoredVersion change) {
        if (change.previous() != StoredVersion.Previous.NEXT) {
            return new KeyVersions(this, change);
        }
        StoredVersion cached = cache.bucket(cache.slotOf(change.key())).head(change.key());
        return new KeyVersions(this, cached == null ? readHead(change) : cached);
    }

    /** Reads the key and the numbers of the version at {@code position}. */
    StoredVersion read(Position position) {
        byte[] record = engine.get(Table.CHANGES, position.key());
        if (record == null) {
            throw missing("a change of revision " + position.revision());
        }
        return records.change(position, record).version();
    }

    /** The version or tombstone of the key at the revision before {@code change}, if any. */
    public @Nullable KeyVersion before(KeyVersion change) {
        KeyVersions history =
                change instanceof StoredVersion stored ? upTo(stored) : get(change.key());
        return history == null ? null : history.at(change.modRevision() - 1);
    }

    /** A cursor before the first change at or after {@code revision}. */
    public ChangeCursor changes(long revision) {
        return new ChangeCursor(this, storage::completedRevision, revision);
    }

    /**
     * Starts a list for the pairs that {@code range} finds at {@code revision} now. Later writes of
     * the current command do not change the list.
     */
    public PairCollector collector(ResultBudget budget, Range range, long revision) {
        RangeScan scan = new RangeScan(range, storage.endOf(revision));
        return new PairCollector(storage, this, budget, scan);
    }

    public Iterable<KeyVersions> in(KeyRange keyRange) {
        if (keyRange.isSingleKey()) {
            KeyVersions one = get(keyRange.key());
            return one == null ? List.of() : List.of(one);
        }
        return in(KeyInterval.of(keyRange));
    }
}
