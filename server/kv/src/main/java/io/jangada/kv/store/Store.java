package io.jangada.kv.store;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Command;
import io.jangada.kv.Histories;
import io.jangada.kv.Key;
import io.jangada.kv.Lease;
import io.jangada.kv.Operation;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.NotCachedException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.command.CommandExecutor;
import io.jangada.kv.internal.command.LeaseTable;
import io.jangada.kv.internal.command.QueryExecutor;
import io.jangada.kv.internal.command.RevisionImporter;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.internal.disk.VersionReader;
import io.jangada.kv.internal.disk.VersionStorage;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.view.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/**
 * The multi-version (MVCC) key-value store on a storage engine. Only one thread, the writer, may
 * call {@link #apply}, {@link #commit}, {@link #collectGarbage} and {@link #snapshot}. Any thread
 * may call the other methods.
 *
 * <p>A reader pins the last {@link #revision() published} revision and reads only versions up to
 * it. A revision is published after its whole command, so readers see all of a transaction or none
 * of it.
 *
 * <p>A method that reads or writes keys may wait for the disk, and throws {@link EngineException}
 * if the engine fails. Once {@link #apply} has thrown, reads and snapshots see the state before
 * that command, and the store must be opened again for the next.
 */
public final class Store {
    /** The caches of a store whose engine is in memory anyway. */
    public static final long MEMORY_CACHE_BYTES = 256 << 10;

    private final VersionStorage storage;
    private final LeaseTable leases;
    private final StoreHistory history;
    private final CommandExecutor commands;
    private final QueryExecutor queries;

    /** Returns an empty store on a {@link MemoryEngineDirectory}, for tools and tests. */
    public static Store inMemory() {
        return open(new MemoryEngineDirectory().create(), MEMORY_CACHE_BYTES);
    }

    Store(VersionStorage storage) {
        this.storage = storage;
        StoreState state = storage.committed();
        history = new StoreHistory(storage, state);
        leases = new LeaseTable(storage, state, storage.readLeases());
        commands = new CommandExecutor(history, leases, state);
        queries = new QueryExecutor(history);
    }

    /**
     * Opens the store in an engine as it was at the last {@link #commit} that reached the engine,
     * and undoes whatever was written after that. An empty engine gives an empty store. Only the
     * undo and the number of leases add to the time that this takes. The caller still owns the
     * engine, and closes it.
     *
     * @param cacheBytes the heap for cached keys and unwritten changes; not negative
     * @throws EngineException if the engine fails, is corrupt, or has the format of a later release
     */
    public static Store open(StorageEngine engine, long cacheBytes) {
        return new Store(new VersionStorage(engine, cacheBytes, true));
    }

    /**
     * Opens a store as {@link #open} does, but never writes to the engine. {@link #apply}, {@link
     * #commit} and {@link #collectGarbage} throw {@link IllegalStateException}. So do {@link
     * #leasedKeys(long)} and {@link #nextLeasedKey} if the engine holds writes that {@link #open}
     * would undo; all other reads ignore those.
     */
    public static Store openReadOnly(StorageEngine engine, long cacheBytes) {
        return new Store(new VersionStorage(engine, cacheBytes, false));
    }

    /**
     * Writes the commands since the last commit to the engine, together with {@code ownerWrites}.
     * After a crash, {@link #open} finds both or neither; {@link StorageEngine#flush} makes them
     * durable. Readers see a command without waiting for its commit, and one commit for many
     * commands is faster than one each. Only the writer may call this, between commands.
     *
     * @param ownerWrites writes to the table {@code METADATA}, whose keys must not be empty or
     *     start with a zero byte. The batch is not changed
     * @throws IllegalStateException if a command has thrown
     */
    public void commit(WriteBatch ownerWrites) {
        commitBuffered(ownerWrites);
        writeCommits();
    }

    /**
     * Like {@link #commit}, but a small commit stays in memory until later ones have joined it,
     * because each write to the engine has a fixed cost. Call {@link #writeCommits} before the
     * engine is flushed, copied or read directly.
     */
    public void commitBuffered(WriteBatch ownerWrites) {
        storage.commitBuffered(commands.state(), ownerWrites);
    }

    /**
     * Makes one record of the owner a part of every commit. Commits that reach the engine together
     * ask for its value once, and later, so the value may change only just before a commit.
     *
     * @param key as in the {@code ownerWrites} of {@link #commit}
     */
    public void addToEachCommit(byte[] key, Supplier<byte[]> value) {
        storage.addToEachCommit(key, value);
    }

    /**
     * Gives the engine what {@link #commitBuffered} has held back. Only the writer may call this,
     * between commands.
     *
     * @throws IllegalStateException if a command has thrown
     */
    public void writeCommits() {
        storage.writeCommits();
    }

    public RevisionImporter importer() {
        return commands.importer();
    }

    public StoreHistory history() {
        return history;
    }

    /** The engine that holds this store. */
    public StorageEngine engine() {
        return storage.engine();
    }

    /**
     * Returns the corruption or I/O error that any thread has met in this store or in its engine;
     * null if there is none. A record that is missing or cannot be decoded is corruption. This
     * never blocks or throws.
     */
    public @Nullable EngineException failure() {
        return storage.failure();
    }

    /**
     * Runs {@code whenUnused} once, as soon as no read, {@link Pin}, {@link StoreSnapshot} or
     * {@link StoredPairs} of this store is open: now, or on the thread that closes the last. The
     * owner calls this after it has replaced the store, to close the engine. A read that starts
     * even later may throw {@link EngineException}, and should be repeated on the new store.
     */
    public void retire(Runnable whenUnused) {
        storage.pins().whenUnused(whenUnused);
    }

    /**
     * Applies a command atomically. Only the writer may call this. The command must have passed
     * {@link RequestValidator}; it is then either applied or rejected with a {@link Refusal}, and
     * throws only if the engine fails.
     *
     * @param quotaBytes the quota of the member that proposed the command, which is stored with it
     *     so that all members decide alike
     */
    public Result apply(Command command, long quotaBytes) {
        return apply(command, quotaBytes, ResultBudget.unlimited());
    }

    /**
     * Applies a command exactly as {@link #apply(Command, long)} does, but builds its result within
     * {@code budget}. The result is incomplete if the budget is exceeded afterwards.
     */
    public Result apply(Command command, long quotaBytes, ResultBudget budget) {
        return commands.apply(command, quotaBytes, budget);
    }

    /**
     * Incremental garbage collection: frees versions that are compacted and not pinned. Only the
     * writer may call this, between commands. With three steps for each change made, the space in
     * use follows {@link #bytes}.
     *
     * <p>This frees only what a {@linkplain #commit committed} compaction discards, and needs no
     * commit itself. It also asks the engine to give freed space back to the file system, so call
     * it now and then even if it has returned false.
     *
     * @param steps the maximum number of changes to visit
     * @return whether more can be freed now
     */
    public boolean collectGarbage(int steps) {
        return storage.collectGarbage(steps);
    }

    /**
     * Whether {@link #collectGarbage} has work left, including work that waits for a pin or for the
     * engine. Only the writer may call this.
     */
    public boolean hasGarbage() {
        return storage.isCollecting(history.compactRevision());
    }

    /**
     * Reads a range. Returns a {@link Result.RangeResult}, {@link Refusal#COMPACTED} or {@link
     * Refusal#FUTURE_REVISION}.
     */
    public Result range(Range range) {
        return range(range, ResultBudget.unlimited());
    }

    /**
     * Reads as {@link #range(Range)} does, within {@code budget}. The result is incomplete if the
     * budget is exceeded afterwards.
     */
    public Result range(Range range, ResultBudget budget) {
        return queries.range(storage.reader(), range, budget);
    }

    /**
     * Executes a read-only transaction at a single revision.
     *
     * @throws IllegalArgumentException if it is not {@link Txn#isReadOnly() read-only}
     */
    public Result txn(Txn txn) {
        return txn(txn, ResultBudget.unlimited());
    }

    /**
     * Reads as {@link #txn(Txn)} does, within {@code budget}. The result is incomplete if the
     * budget is exceeded afterwards.
     */
    public Result txn(Txn txn, ResultBudget budget) {
        return queries.txn(storage.reader(), txn, budget);
    }

    /**
     * Reads a range or a read-only transaction within {@code budget}. Unless {@code mayWait}, it
     * returns null where it would wait for the disk, and another attempt needs a new budget.
     */
    public @Nullable Result read(Operation read, ResultBudget budget, boolean mayWait) {
        VersionReader reader = mayWait ? storage.reader() : storage.cachedReader();
        try {
            return read instanceof Txn txn
                    ? queries.txn(reader, txn, budget)
                    : queries.range(reader, (Range) read, budget);
        } catch (NotCachedException onDisk) {
            return null;
        }
    }

    /** Pins the current revision. The caller must close the pin. */
    public Pin pin() {
        return new Pin(history, history.pin());
    }

    /** Pins a revision; returns null if it is below 1, compacted or in the future. */
    public @Nullable Pin pin(long revision) {
        RevisionPin pin = history.pin(revision);
        return pin == null ? null : new Pin(history, pin);
    }

    /**
     * Returns the events of each revision in key order, until {@link #keepWriteOrder} is called.
     * The choice is part of the next commit. Only the writer may call this, between commands.
     */
    public void sortEventsByKey() {
        history.setKeyOrderUntil(Long.MAX_VALUE);
    }

    /** Ends {@link #sortEventsByKey}: later revisions keep the order in which they were written. */
    public void keepWriteOrder() {
        history.setKeyOrderUntil(Math.min(history.keyOrderUntil(), revision()));
    }

    /** Whether {@link #sortEventsByKey} is in effect. */
    public boolean sortsEventsByKey() {
        return history.keyOrderUntil() == Long.MAX_VALUE;
    }

    /**
     * Moves about {@code bytes} of older values into key order. It needs no commit, and continues
     * after a restart. It waits while disk space is low, and for {@link #collectGarbage} to give
     * space back. Only the writer may call this, between commands.
     *
     * @return whether more can be moved now
     */
    public boolean migrate(long bytes) {
        return storage.migrate(bytes);
    }

    /**
     * Whether {@link #migrate} has work left, even if it has to wait. Only the writer may call
     * this.
     */
    public boolean isMigrating() {
        return storage.isMigrating();
    }

    /** The last revision that {@link #migrate} is done with. Only the writer may call this. */
    public long migratedRevision() {
        return storage.migratedRevision();
    }

    /**
     * Takes a snapshot that another thread may read while commands continue. Only the writer may
     * call this. It copies the leases but no keys. The caller must close the snapshot.
     */
    public StoreSnapshot snapshot() {
        // The floor is never above the compact revision, so pinning that always succeeds.
        RevisionPin pin = requireNonNull(history.tryPin(history.compactRevision()));
        List<Lease> all = leases.all();
        var header =
                new StoreSnapshotHeader(
                        revision(),
                        compactRevision(),
                        isFull(),
                        leases.keeper(),
                        leases.grants(),
                        all.size(),
                        histories());
        boolean hasGarbage = storage.hasGarbage(compactRevision());
        var state = new StoreSnapshot.State(pin, history.keyOrderUntil(), header, all, hasGarbage);
        return new StoreSnapshot(state, storage.reader(pin), true);
    }

    /** Returns the number of leases ever granted. */
    public long leaseGrants() {
        return leases.grants();
    }

    /** The number of leases. */
    public int leaseCount() {
        return leases.count();
    }

    /** All leases, ordered by id. */
    public List<Lease> leases() {
        return leases.all();
    }

    /** Returns the lease with this id, or null if it was never granted or has ended. */
    public @Nullable Lease lease(long id) {
        return leases.find(id);
    }

    /** The keys that are attached to a lease, in order. */
    public List<Key> leasedKeys(long id) {
        return leasedKeys(id, Key.EMPTY, Long.MAX_VALUE);
    }

    /**
     * The first keys of a lease at or after {@code from}, in order. A key that is attached or
     * detached during the call may be missing.
     *
     * @param bytesMax the list ends once it has this many bytes, counting 256 more for each key
     */
    public List<Key> leasedKeys(long id, Key from, long bytesMax) {
        List<Key> attached = new ArrayList<>();
        try (Pin _ = pin()) { // keeps a retired store open
            Iterator<Key> rest = leases.keys(id, from).iterator();
            for (long taken = 0; taken < bytesMax && rest.hasNext(); ) {
                attached.add(rest.next());
                taken += SizeAccounting.cost(attached.getLast(), Value.EMPTY);
            }
        }
        return Collections.unmodifiableList(attached);
    }

    /**
     * Returns the first key at or after {@code from} that is attached to a lease, or null if there
     * is none. Unlike {@link #leasedKeys(long)}, this copies nothing.
     */
    public @Nullable Key nextLeasedKey(long id, Key from) {
        try (Pin _ = pin()) { // keeps a retired store open
            Iterator<Key> attached = leases.keys(id, from).iterator();
            return attached.hasNext() ? attached.next() : null;
        }
    }

    /** The revision of the last change; 1 in an empty store. */
    public long revision() {
        return history.revision();
    }

    /**
     * The store's history and its ancestors. A revision in one of their gaps counts as compacted.
     */
    public Histories histories() {
        return history.histories();
    }

    /** The oldest revision that can be read; -1 before the first compaction. */
    public long compactRevision() {
        return history.compactRevision();
    }

    /**
     * The size that counts against the quota: key, value and 256 bytes for each uncompacted
     * version, and 256 bytes for each lease. It is the same on all members after the same commands,
     * regardless of pins and garbage collection.
     */
    public long bytes() {
        return commands.bytes();
    }

    /**
     * The total that compactions have taken off {@link #bytes} since this object was created. What
     * this grows by while a {@link #snapshot} is open is not freed until it is closed.
     */
    public long compactedBytes() {
        return commands.compactedBytes();
    }

    /** The number of live keys. */
    public long keys() {
        return commands.keys();
    }

    /**
     * Whether the quota alarm is raised, so that writes are rejected with {@link Refusal#NO_SPACE}.
     */
    public boolean isFull() {
        return commands.isFull();
    }
}
