package io.jangada.kv.internal.disk;

import io.jangada.kv.Histories;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.index.CountedIndex;
import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.internal.mvcc.PinRegistry;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.record.CorruptionLatch;
import io.jangada.kv.internal.record.EncodedVersion;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.Records.Commit;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.ValueRecords;
import io.jangada.kv.internal.record.VersionRecords;
import io.jangada.kv.internal.record.WriteBuffer;
import io.jangada.kv.internal.salvage.DerivedKeyIndex;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Keeps versions in a {@link StorageEngine}. Commands write to a buffer, which goes to the engine
 * after a commit record, or earlier if it is full. Opening undoes what follows the last commit. It
 * decides nothing that a client can observe. Only the writer may call the methods that change it.
 */
public final class VersionStorage {

    /** One scan finds all keys of most leases, and little more than the next one of any. */
    private static final int FIRST_LEASED_KEYS = 4;

    private final StorageEngine engine;
    private final EngineMemory memory;
    private final long bufferedCommitBytes;
    private final boolean writable;
    private final PinRegistry pins = new PinRegistry();
    private final CorruptionLatch corruption = new CorruptionLatch();
    private final Records records = new Records(corruption);
    private final WriteBuffer buffer;
    private final EngineReader buffered;
    private final ValueRecords values;
    private final VersionRecords versionRecords;
    private final HeadCache cache;
    private final ReplacedVersions replacedVersions;
    private final CountedIndex index;
    private final VersionReader reader;
    private final VersionReader cachedReader;
    private final EngineGarbageCollector collector;
    private final SpaceReclaimer reclaimer;

    /** Whether a read-only store has found writes that it could not undo. */
    private final boolean hasUncommittedRecords;

    /** Written before the store publishes that revision. */
    private volatile long completedRevision;

    private volatile Histories histories;

    // The remaining fields belong to the writer.

    /** The leases that changed since the last commit. Only a commit writes them. */
    private final TreeMap<Long, Optional<Lease>> changedLeases = new TreeMap<>();

    private boolean historiesChanged;

    /** Null unless values have yet to move. */
    private @Nullable ValueMigration migration;

    private StoreState committed;
    private long committedNextId;

    /** Whether the buffer lacks the records of the last commit, which later ones may replace. */
    private boolean hasUnrecordedCommit;

    private Runnable ownerRecord = () -> {};
    private long nextId;
    private long revisionChanges;

    /** Stays set if a command or a commit throws, so that half of one is never committed. */
    private boolean writing;

    private boolean awaitsCommit;

    /** The reasons not to collect garbage: corruption in its way, or a {@link DerivedKeyIndex}. */
    private int collectorHolds;

    public VersionStorage(StorageEngine engine, long cacheBytes, boolean writable) {
        this.engine = engine;
        this.memory = new EngineMemory(cacheBytes);
        this.writable = writable;
        buffer = new WriteBuffer(engine, memory.writeBufferBytes(), this::recordCommit);
        bufferedCommitBytes = memory.bufferedCommitBytes();
        buffered = buffer.over(engine);
        values = new ValueRecords(buffer);
        versionRecords = new VersionRecords(buffer, values);
        index = new CountedIndex(memory.indexBytes());
        cache = new HeadCache(memory.headCacheBytes());
        replacedVersions = new ReplacedVersions(cache, memory);
        reader = new VersionReader(this, buffered, records, cache, null);
        cachedReader = new VersionReader(this, buffer.over(engine.cached()), records, cache, null);
        if (isEmpty(engine)) {
            // The first batch thus has a commit record, and an engine without one is corrupt.
            initialize(buffer, new Commit(StoreState.EMPTY, 1, true));
        }
        Commit commit =
                records.commit(metadata(buffered, corruption, Records.COMMIT_KEY, "commit"));
        byte[] progress = metadata(buffered, corruption, Records.GARBAGE_KEY, "garbage collection");
        collector =
                new EngineGarbageCollector(
                        reader,
                        buffer,
                        cache,
                        index,
                        corruption.input(progress, "the garbage collection record"));
        reclaimer = new SpaceReclaimer(engine, buffer, collector);
        committed = commit.state();
        histories = readHistories();
        completedRevision = committed.revision();
        nextId = commit.nextId();
        byte[] moved = buffered.get(Table.METADATA, Records.MIGRATION_KEY);
        migration = moved == null ? null : ValueMigration.resume(this, buffer, moved);
        if (moved != null || !commit.usesFormat2()) {
            values.setMigrating(true);
        }
        byte[] firstUncommitted = Position.startOf(committed.revision() + 1).key();
        RecordCursor uncommitted = reader.cursor(Table.CHANGES, firstUncommitted, null);
        if (writable && uncommitted.peek() != null) {
            versionRecords.undo(uncommitted, commit, buffered, reader::readReplaced, corruption);
        }
        hasUncommittedRecords = uncommitted.peek() != null;
        if (writable) {
            buffer.setStoredChangesEnd(firstUncommitted);
        }
        if (writable && !commit.usesFormat2()) {
            buffer.put(
                    Table.METADATA,
                    Records.COMMIT_KEY,
                    Records.encode(new Commit(committed, nextId, true)));
            migration = ValueMigration.start(this, buffer, committed.revision());
        }
    }

    /** Whether the engine has no record of a store. It may have records of the store's owner. */
    static boolean isEmpty(StorageEngine engine) {
        byte[] first = {};
        return engine.get(Table.METADATA, Records.COMMIT_KEY) == null
                && new RecordCursor(engine, Table.METADATA, new byte[] {0}, new byte[] {1}, 0)
                                .peek()
                        == null
                && new RecordCursor(engine, Table.CHANGES, first, null, 0).peek() == null;
    }

    /** Writes the records that every store has. */
    static void initialize(WriteBuffer buffer, Commit commit) {
        buffer.put(Table.METADATA, Records.COMMIT_KEY, Records.encode(commit));
        buffer.put(
                Table.METADATA,
                Records.GARBAGE_KEY,
                EngineGarbageCollector.initialProgress(commit.state().compactRevision()));
    }

    private static byte[] metadata(
            EngineReader from, CorruptionLatch corruption, byte[] key, String name) {
        byte[] record = from.get(Table.METADATA, key);
        if (record == null) {
            throw corruption.missing("the " + name + " record");
        }
        return record;
    }

    private Histories readHistories() {
        byte[] record = buffered.get(Table.METADATA, Records.HISTORIES_KEY);
        try {
            return record == null ? Histories.NONE : Histories.decode(ByteBuffer.wrap(record));
        } catch (IllegalArgumentException malformed) {
            throw corruption.record(String.valueOf(malformed.getMessage()));
        }
    }

    /** Any thread may call this. */
    public Histories histories() {
        return histories;
    }

    /** Replaces the histories, and stores them with the next commit. */
    public void saveHistories(Histories next) {
        histories = next;
        historiesChanged = true;
    }

    /** The state of the last commit. */
    public StoreState committed() {
        return committed;
    }

    public SortedLeases readLeases() {
        SortedLeases leases = SortedLeases.EMPTY;
        Iterator<Lease> stored =
                reader.cursor(Table.METADATA, Records.LEASES_START, Records.LEASES_END)
                        .map(record -> records.lease(record.value()));
        while (stored.hasNext()) {
            leases = leases.with(stored.next());
        }
        if (leases.size() != committed.leaseCount()) {
            throw corruption.record(
                    "it has " + leases.size() + " leases, expected " + committed.leaseCount());
        }
        return leases;
    }

    public StorageEngine engine() {
        return engine;
    }

    public EngineMemory memory() {
        return memory;
    }

    public CorruptionLatch corruption() {
        return corruption;
    }

    public @Nullable EngineException failure() {
        EngineException failure = engine.failure();
        return failure == null ? corruption.found() : failure;
    }

    public ValueRecords values() {
        return values;
    }

    public ReplacedVersions replacedVersions() {
        return replacedVersions;
    }

    CountedIndex index() {
        return index;
    }

    long completedRevision() {
        return completedRevision;
    }

    /**
     * The position after the changes that {@code revision} has so far. Only the writer may ask for
     * the revision that it is writing.
     */
    Records.Position endOf(long revision) {
        return revision > completedRevision
                ? new Records.Position(revision, nextId)
                : Records.Position.startOf(revision + 1);
    }

    /**
     * Pins what the caller has just read at {@code revision}. A read within a command pins the
     * revision before it, as the command may go on to replace what was read.
     */
    RevisionPin retain(long revision) {
        long pinned = Math.min(revision, completedRevision);
        pins.retain(pinned);
        return new RevisionPin(pins, pinned);
    }

    public PinRegistry pins() {
        return pins;
    }

    /** The reader for the writer, and for a thread that closes its pin itself. */
    public VersionReader reader() {
        return reader;
    }

    /** A reader under a pin that another thread may close at any time. */
    public VersionReader reader(RevisionPin pin) {
        return new VersionReader(this, buffered, records, cache, pin);
    }

    /** A reader that throws {@code NotCachedException} where it would wait for the disk. */
    public VersionReader cachedReader() {
        return cachedReader;
    }

    private void requireWritable() {
        if (!writable || writing) {
            throw notWritable();
        }
    }

    private IllegalStateException notWritable() {
        return writable
                ? new IllegalStateException(
                        "a write failed halfway; open the store again to undo it", failure())
                : new IllegalStateException("the store was opened read-only");
    }

    /** Called before each command. */
    public void startCommand() {
        requireWritable();
        writing = true;
        awaitsCommit = true;
    }

    /** Called after each command that did not throw. */
    public void endCommand() {
        writing = false;
    }

    /**
     * Adds the newest version of a key, and moves the key to that version's lease.
     *
     * @param replaced what {@link #reader} has just returned as the newest version of the key
     * @param discardedBytes what {@link #endRevision} gets if this is the revision's last change
     */
    public void append(@Nullable EncodedVersion replaced, KeyValue pair, long discardedBytes) {
        if (pair.isTombstone() != (replaced == null || replaced.isTombstone())) {
            index.add(pair.key(), pair.isTombstone() ? -1 : 1, pair.modRevision());
        }
        if (replaced != null) {
            replacedVersions.add(replaced, pair.modRevision(), nextId);
        }
        long summary = revisionChanges == 0 ? discardedBytes : VersionRecords.NO_SUMMARY;
        byte[] record = versionRecords.write(replaced, pair, nextId++, summary);
        if (pair.isTombstone()) {
            cache.remove(pair.key()); // A large delete would otherwise fill it with tombstones.
        } else {
            cache.update(pair.key(), record, pair.value());
        }
        revisionChanges++;
        buffer.writeIfFull();
    }

    /** Ends a revision, and records the total bytes that a compaction there discards. */
    public void endRevision(long revision, long discardedBytes) {
        versionRecords.endRevision(revision, revisionChanges, discardedBytes);
        revisionChanges = 0;
        completedRevision = revision;
    }

    /** Notes a compaction, and returns what {@link #endRevision} recorded for its revision. */
    public long compact(long revision) {
        if (revision < StoreState.FIRST_WRITE_REVISION) {
            return 0;
        }
        RecordCursor.Entry first =
                reader.cursor(
                                Table.CHANGES,
                                Position.startOf(revision).key(),
                                Position.startOf(revision + 1).key())
                        .startWith(1)
                        .poll();
        Records.Summary summary = null;
        if (first != null) {
            Position position = records.position(first.key());
            summary =
                    position.isSummary()
                            ? records.summary(first.value())
                            : records.change(position, first.value()).summary();
        }
        if (summary == null) {
            throw corruption.missing("the summary of revision " + revision);
        }
        return summary.discardedBytes();
    }

    /** Notes that a lease was granted or changed, or has ended if {@code lease} is null. */
    public void saveLease(long id, @Nullable Lease lease) {
        changedLeases.put(id, Optional.ofNullable(lease));
    }

    /** The keys of a lease from {@code from} on, in order. Any thread may call this. */
    public Iterable<Key> leasedKeys(long id, Key from) {
        if (hasUncommittedRecords) {
            throw new IllegalStateException(
                    "the keys of leases are unknown until the store is opened for writing");
        }
        return () ->
                reader.cursor(Table.KEYS, Records.leasedKey(id, from), Records.leasedKeysEnd(id))
                        .startWith(FIRST_LEASED_KEYS)
                        .map(record -> Records.keyOfLeased(record.key()));
    }

    /**
     * Commits the buffer. Whenever that is written, the engine gets a whole commit, perhaps
     * followed by changes that {@code Store.open} can undo.
     */
    public void commitBuffered(StoreState state, WriteBatch ownerWrites) {
        requireWritable();
        if (ownerWrites.size() > 0 || !changedLeases.isEmpty() || historiesChanged) {
            putMetadata(ownerWrites);
        }
        committed = state;
        committedNextId = nextId;
        hasUnrecordedCommit = true;
        awaitsCommit = false;
        if (buffer.bytes() >= bufferedCommitBytes) {
            writeCommits();
        }
    }

    private void putMetadata(WriteBatch ownerWrites) {
        ownerWrites.writes().forEach(write -> requireOwnerKey(write.table(), write.key()));
        ownerWrites.writes().forEach(write -> setMetadata(write.key(), write.value()));
        changedLeases.forEach((id, lease) ->
                setMetadata(Records.leaseKey(id), lease.map(Records::encode).orElse(null)));
        changedLeases.clear();
        if (historiesChanged) {
            setMetadata(Records.HISTORIES_KEY, histories.encode());
            historiesChanged = false;
        }
    }

    private static void requireOwnerKey(Table table, byte[] key) {
        if (table != Table.METADATA || key.length == 0 || key[0] == 0) {
            throw new IllegalArgumentException(
                    "the owner may write only METADATA keys that start with a non-zero byte");
        }
    }

    public void addToEachCommit(byte[] key, Supplier<byte[]> value) {
        requireOwnerKey(Table.METADATA, key);
        ownerRecord = () -> setMetadata(key, value.get());
    }

    /** Of the commits that share a write of the buffer, only the last needs its records. */
    private void recordCommit() {
        if (hasUnrecordedCommit) {
            hasUnrecordedCommit = false;
            ownerRecord.run();
            Commit commit = new Commit(committed, committedNextId, true);
            setMetadata(Records.COMMIT_KEY, Records.encode(commit));
        }
    }

    public void writeCommits() {
        requireWritable();
        writing = true;
        buffer.write();
        writing = false;
        if (!awaitsCommit) {
            reclaimer.poll(committed);
        }
    }

    private void setMetadata(byte[] key, byte @Nullable [] value) {
        if (value == null) {
            buffer.delete(Table.METADATA, key);
        } else {
            buffer.put(Table.METADATA, key, value);
        }
    }

    /** Whether versions that a compaction at {@code compacted} discards may still be stored. */
    public boolean hasGarbage(long compacted) {
        return collector.hasGarbage(compacted);
    }

    /** Frees what the committed compaction discards; a later one may yet be undone. */
    public boolean collectGarbage(int steps) {
        requireWritable();
        boolean more = false;
        if (collectorHolds == 0 && collector.hasGarbage(committed.compactRevision())) {
            long floor = pins.raiseFloor(committed.compactRevision());
            if (collector.hasGarbage(floor)) {
                collectUntilCorruption(floor, steps);
                more = collector.hasGarbage(floor);
                if (!awaitsCommit) {
                    buffer.write();
                }
            }
        }
        if (!awaitsCommit) {
            reclaimer.poll(committed);
        }
        return more;
    }

    /** Whether {@link #collectGarbage} has work left, even if that has to wait. */
    public boolean isCollecting(long compacted) {
        return collector.hasGarbage(compacted) || reclaimer.isRunning();
    }

    /** Garbage does no harm but for its space, and {@link #failure} reports the corruption. */
    private void collectUntilCorruption(long floor, int steps) {
        try {
            collector.collect(floor, steps);
        } catch (EngineException failure) {
            failure.throwUnlessCorruption();
            holdCollector();
        }
    }

    public long migratedRevision() {
        return migration == null ? completedRevision : migration.nextRevision() - 1;
    }

    public boolean isMigrating() {
        return migration != null;
    }

    /**
     * Each move leaves a deleted record behind, so the migration waits while the engine has to give
     * their space back. Corruption stops it, since the store is then copied or replaced.
     */
    public boolean migrate(long bytes) {
        requireWritable();
        if (migration == null
                || failure() != null
                || engine.isSpaceLow()
                || reclaimer.isDue(committed)) {
            return false;
        }
        try {
            collector.addFreed(migration.step(bytes));
        } catch (EngineException failure) {
            failure.throwUnlessCorruption();
            return false;
        }
        if (!values.isMigrating()) {
            migration = null;
        }
        if (!awaitsCommit || buffer.isFull()) {
            writeCommits();
        }
        return migration != null;
    }

    /** The new record hides an unreadable one from gets. Call this between two commands. */
    public void overwriteValue(StoredVersion version, Value copy) {
        requireWritable();
        values.rewrite(version, copy.array());
        buffer.writeIfFull();
    }

    public void holdCollector() {
        collectorHolds++;
    }

    public void releaseCollector() {
        collectorHolds--;
    }

    /** The records, with the writes that the engine has not received. */
    public EngineReader buffered() {
        return buffered;
    }
}
