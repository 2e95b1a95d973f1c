package io.jangada.kv;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.NotCachedException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.WriteBatch;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The multi-version (MVCC) key-value store, on the heap or {@linkplain #open on a storage engine}.
 * Both give the same results. Only one thread, the writer, may call {@link #apply}, {@link
 * #commit}, {@link #collectGarbage} and {@link #snapshot}. Any thread may call the other methods.
 *
 * <p>A reader pins the last {@link #revision() published} revision and reads only versions up to
 * it. A revision is published after its whole command, so readers see all of a transaction or none
 * of it.
 *
 * <p>A store on the heap never blocks. On an engine, a method that reads or writes keys may wait
 * for the disk, and throws {@link EngineException} if the engine fails. Once {@link #apply} has
 * thrown, reads and snapshots see the state before that command, and the store must be opened again
 * for the next.
 */
public final class Store {

    static final long FIRST_WRITE_REVISION = 2;

    private final VersionStorage storage;
    private final LeaseTable leases;
    private final RevisionWriter writer;
    private final QuotaAlarm quotaAlarm;
    private final long compactedBytesAtStart;
    private final Object identity = new Object();

    /** Makes versions visible: the writer writes it last, and every reader reads it first. */
    private volatile long published;

    private volatile long compacted;

    /** The events of each revision up to this one are in key order, later ones in write order. */
    private volatile long keyOrderUntil;

    private volatile long bytes;
    private volatile long keys;
    private volatile long compactedBytes;

    /** An empty store on the heap. */
    public Store() {
        this(new HeapStorage(), StoreState.EMPTY, SortedLeases.EMPTY);
    }

    Store(VersionStorage storage, StoreState state, SortedLeases granted) {
        this.storage = storage;
        leases =
                new LeaseTable(
                        storage,
                        new LeaseTable.Snapshot(state.leaseKeeper(), state.leaseGrants(), granted));
        writer = new RevisionWriter(storage, leases, state.revision(), state.totals());
        quotaAlarm = new QuotaAlarm(state.full());
        compactedBytesAtStart = writer.compactedBytes();
        compacted = state.compactRevision();
        keyOrderUntil = state.keyOrderUntil();
        bytes = writer.bytes();
        keys = writer.keys();
        published = state.revision();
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
        return EngineStorage.open(engine, cacheBytes, true);
    }

    /**
     * Opens a store as {@link #open} does, but never writes to the engine. {@link #apply}, {@link
     * #commit} and {@link #collectGarbage} throw {@link IllegalStateException}. So do {@link
     * #leasedKeys(long)} and {@link #nextLeasedKey} if the engine holds writes that {@link #open}
     * would undo; all other reads ignore those.
     */
    public static Store openReadOnly(StorageEngine engine, long cacheBytes) {
        return EngineStorage.open(engine, cacheBytes, false);
    }

    /**
     * Writes the commands since the last commit to the engine, together with {@code ownerWrites}.
     * After a crash, {@link #open} finds both or neither; {@link StorageEngine#flush} makes them
     * durable. Readers see a command without waiting for its commit, and one commit for many
     * commands is faster than one each. Only the writer may call this, between commands.
     *
     * @param ownerWrites writes to the table {@code METADATA}, whose keys must not be empty or
     *     start with a zero byte. The batch is not changed
     * @throws IllegalStateException if the store is on the heap, or a command has thrown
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
        engineStorage()
                .commitBuffered(
                        new StoreState(
                                published,
                                compacted,
                                keyOrderUntil,
                                quotaAlarm.isFull(),
                                writer.totals(),
                                leases.keeper(),
                                leases.grants(),
                                leases.count()),
                        ownerWrites);
    }

    /**
     * Gives the engine what {@link #commitBuffered} has held back. Only the writer may call this,
     * between commands.
     *
     * @throws IllegalStateException if the store is on the heap, or a command has thrown
     */
    public void writeCommits() {
        engineStorage().writeCommits();
    }

    EngineStorage engineStorage() {
        if (!(storage instanceof EngineStorage onEngine)) {
            throw new IllegalStateException("a store on the heap has no engine to commit to");
        }
        return onEngine;
    }

    /** Whether the store is on an engine, so that reading keys may wait for the disk. */
    public boolean isOnDisk() {
        return storage instanceof EngineStorage;
    }

    /** The engine that holds this store; null if it is on the heap. */
    public @Nullable StorageEngine engine() {
        return storage instanceof EngineStorage onEngine ? onEngine.engine() : null;
    }

    /**
     * Returns the corruption or I/O error that any thread has met in this store or in its engine;
     * null if there is none. A record that is missing or cannot be decoded is corruption. This
     * never blocks or throws.
     */
    public @Nullable EngineException failure() {
        return storage instanceof EngineStorage onEngine ? onEngine.failure() : null;
    }

    /**
     * Runs {@code whenUnused} once, as soon as no read, {@link Pin}, {@link Image} or {@link
     * StoredPairs} of this store is open: now, or on the thread that closes the last. The owner
     * calls this after it has replaced the store, to close the engine. A read that starts even
     * later may throw {@link EngineException}, and should be repeated on the new store.
     */
    public void retire(Runnable whenUnused) {
        storage.pins().whenUnused(whenUnused);
    }

    /**
     * Applies a command atomically. Only the writer may call this. The command must have passed
     * {@link Rules}; it is then either applied or rejected with a {@link Refusal}, and throws only
     * if the engine fails.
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
        storage.startCommand();
        budget.startCommand();
        Result result = budget.rollBackOnFailure(() -> applyCommand(command, quotaBytes, budget));
        storage.endCommand();
        return result;
    }

    private Result applyCommand(Command command, long quotaBytes, ResultBudget budget) {
        if (quotaAlarm.updateAndReject(command, bytes, quotaBytes)) {
            return Refusal.NO_SPACE;
        }
        Result result =
                switch (command) {
                    case Put put -> put(put, budget);
                    case DeleteRange delete -> writer.delete(delete, budget);
                    case Txn txn -> write(txn, budget);
                    case Compact compact -> compact(compact.revision());
                    case LeaseGrant grant -> grant(grant);
                    case LeaseRevoke revoke -> revoke(revoke);
                    case LeaseKeeper keeper -> {
                        leases.setKeeper(keeper.id());
                        yield new Result.Done(published);
                    }
                    case LeaseCheckpoint checkpoint -> checkpoint(checkpoint);
                    case Disarm ignored -> {
                        quotaAlarm.disarm();
                        yield new Result.Done(published);
                    }
                };
        publish();
        quotaAlarm.clearIfBelowQuota(bytes, quotaBytes);
        return result;
    }

    private void publish() {
        bytes = writer.bytes();
        keys = writer.keys();
        long revision = writer.endCommand();
        if (revision != published) {
            published = revision;
        }
    }

    private Result put(Put put, ResultBudget budget) {
        Refusal refusal = checkLease(put);
        if (refusal == null) {
            refusal = checkPrevious(put);
        }
        return refusal == null ? writer.put(put, budget) : refusal;
    }

    private Result write(Txn txn, ResultBudget budget) {
        TxnPlan plan = TxnPlan.of(txn, writer.view());
        Refusal refusal = plan.check(this::check);
        return refusal == null
                ? plan.run(operation -> execute(operation, budget), writer::revision)
                : refusal;
    }

    /** Returns the reason to reject one operation on a transaction's path, or null. */
    private @Nullable Refusal check(Operation operation) {
        return switch (operation) {
            case Range range -> checkReadable(range.revision(), published);
            case Put put -> {
                Refusal refusal = checkPrevious(put);
                yield refusal == null ? checkLease(put) : refusal;
            }
            case DeleteRange ignored -> null;
            case Txn ignored -> null;
        };
    }

    private Result.Answer execute(Operation operation, ResultBudget budget) {
        return switch (operation) {
            case Range range -> {
                RevisionView now = writer.view();
                RevisionView view =
                        range.revision() > 0
                                ? new RevisionView(storage.reader(), range.revision())
                                : now;
                long revision = writer.revision();
                yield budget.tryRead(() -> view.range(range, revision, compacted, budget))
                        .orElseGet(() -> new Result.RangeResult(revision, List.of(), false, 0));
            }
            case Put put -> writer.put(put, budget);
            case DeleteRange delete -> writer.delete(delete, budget);
            case Txn ignored ->
                    throw new IllegalArgumentException(
                            "a nested transaction must be executed through its plan");
        };
    }

    private @Nullable Refusal checkPrevious(Put put) {
        return put.needsPrevious() && writer.liveVersion(put.key()) == null
                ? Refusal.KEY_NOT_FOUND
                : null;
    }

    private @Nullable Refusal checkLease(Put put) {
        return put.lease() == 0 || leases.has(put.lease()) ? null : Refusal.LEASE_NOT_FOUND;
    }

    private Result grant(LeaseGrant grant) {
        if (grant.id() == 0 || leases.has(grant.id())) {
            return Refusal.LEASE_EXISTS;
        }
        leases.grant(grant.id(), Math.clamp(grant.ttl(), 1, Rules.TTL_MAX));
        return new Result.Done(published);
    }

    private Result revoke(LeaseRevoke revoke) {
        if (revoke.keeper() != 0 && !leases.isKeeper(revoke.keeper())) {
            return Refusal.NOT_KEEPER;
        }
        if (!leases.has(revoke.id())) {
            return Refusal.LEASE_NOT_FOUND;
        }
        LeaseTable.Snapshot before = leases.snapshot();
        try {
            writer.revoke(revoke.id());
        } catch (EngineException failure) {
            leases.undoRemove(before);
            throw failure;
        }
        return new Result.Done(writer.revision());
    }

    private Result checkpoint(LeaseCheckpoint checkpoint) {
        if (!leases.isKeeper(checkpoint.keeper())) {
            return Refusal.NOT_KEEPER;
        }
        checkpoint.leases().forEach(one -> leases.setRemaining(one.id(), one.seconds()));
        return new Result.Done(published);
    }

    private @Nullable Refusal checkReadable(long revision, long current) {
        if (revision > current) {
            return Refusal.FUTURE_REVISION;
        }
        return revision > 0 && revision < compacted ? Refusal.COMPACTED : null;
    }

    private Result compact(long revision) {
        if (revision <= compacted) {
            return Refusal.COMPACTED;
        }
        if (revision > published) {
            return Refusal.FUTURE_REVISION;
        }
        writer.compact(revision);
        compacted = revision;
        compactedBytes = writer.compactedBytes() - compactedBytesAtStart;
        return new Result.CompactResult(published);
    }

    /**
     * Incremental garbage collection: frees versions that are compacted and not pinned. Only the
     * writer may call this, between commands. With three steps for each change made, the space in
     * use follows {@link #bytes}.
     *
     * <p>On an engine, this frees only what a {@linkplain #commit committed} compaction discards,
     * and needs no commit itself. It also asks the engine to give freed space back to the file
     * system, so call it now and then even if it has returned false.
     *
     * @param steps the maximum number of changes to visit
     * @return whether more can be freed now
     */
    public boolean collectGarbage(int steps) {
        return storage.collectGarbage(compacted, steps);
    }

    /**
     * @deprecated Use {@link #collectGarbage}.
     */
    @Deprecated
    public boolean tidy(int steps) {
        return collectGarbage(steps);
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
        return range(storage.reader(), range, budget);
    }

    /**
     * Reads as {@link #range(Range, ResultBudget)} does, but returns null where that would wait for
     * the disk. The budget is then unchanged.
     */
    public @Nullable Result tryRange(Range range, ResultBudget budget) {
        try {
            return budget.rollBackOnFailure(() -> range(storage.cachedReader(), range, budget));
        } catch (NotCachedException onDisk) {
            return null;
        }
    }

    private Result range(VersionReader reader, Range range, ResultBudget budget) {
        if (range.revision() <= 0) {
            try (Pin now = pin()) {
                return new RevisionView(reader, now.revision())
                        .range(range, now.revision(), budget);
            }
        }
        long current = published;
        Refusal refusal = checkReadable(range.revision(), current);
        if (refusal != null) {
            return refusal;
        }
        try (Pin pinned = tryPin(range.revision())) {
            return pinned == null
                    ? Refusal.COMPACTED
                    : new RevisionView(reader, range.revision()).range(range, current, budget);
        }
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
        return budget.rollBackOnFailure(() -> txn(storage.reader(), txn, budget));
    }

    /**
     * Reads as {@link #txn(Txn, ResultBudget)} does, but returns null where that would wait for the
     * disk. The budget is then unchanged.
     */
    public @Nullable Result tryTxn(Txn txn, ResultBudget budget) {
        try {
            return budget.rollBackOnFailure(() -> txn(storage.cachedReader(), txn, budget));
        } catch (NotCachedException onDisk) {
            return null;
        }
    }

    private Result txn(VersionReader reader, Txn txn, ResultBudget budget) {
        if (!txn.isReadOnly()) {
            throw new IllegalArgumentException(
                    "the transaction is not read-only; apply it as a command");
        }
        try (Pin now = pin()) {
            long current = now.revision();
            TxnPlan plan = TxnPlan.of(txn, new RevisionView(reader, current));
            Refusal refusal = plan.check(operation -> checkReadable(operation, current));
            if (refusal != null) {
                return refusal;
            }
            // Pinning the oldest revision that is read protects the later ones too.
            try (Pin oldest = tryPin(plan.oldestRead(current))) {
                return oldest == null
                        ? Refusal.COMPACTED
                        : plan.run(
                                operation -> read(reader, operation, now, budget), () -> current);
            }
        }
    }

    private @Nullable Refusal checkReadable(Operation operation, long current) {
        return operation instanceof Range range ? checkReadable(range.revision(), current) : null;
    }

    private static Result.Answer read(
            VersionReader reader, Operation operation, Pin now, ResultBudget budget) {
        if (!(operation instanceof Range range)) {
            throw new IllegalArgumentException("a read-only transaction may contain only ranges");
        }
        long at = range.revision() > 0 ? range.revision() : now.revision();
        return new RevisionView(reader, at).range(range, now.revision(), budget);
    }

    /** Pins the current revision. The caller must close the pin. */
    public Pin pin() {
        while (true) {
            // Fails only if a compaction passed this revision meanwhile, so there is a newer one.
            Pin pin = tryPin(published);
            if (pin != null) {
                return pin;
            }
        }
    }

    /** Pins a revision; returns null if it is below 1, compacted or in the future. */
    public @Nullable Pin pin(long revision) {
        boolean readable = revision >= 1 && revision >= compacted && revision <= published;
        return readable ? tryPin(revision) : null;
    }

    /**
     * Pins a revision, even a compacted one; returns null if its versions may have been removed.
     */
    @Nullable Pin tryPin(long revision) {
        return storage.pins().tryPin(revision) ? new Pin(storage, revision) : null;
    }

    /** The events from {@code revision} on. The caller must have pinned it. */
    EventCursor changes(long revision) {
        return new EventCursor(storage.reader(), revision, () -> keyOrderUntil);
    }

    /** The rest of a pinned revision from {@code mark} on. */
    EventCursor changes(EventCursor.Mark mark) {
        return new EventCursor(storage.reader(), mark);
    }

    /**
     * Puts the events within each revision so far into key order, in constant time; later revisions
     * keep their write order. Stores that were restored without their {@link EventOrder}s then
     * agree with those that were not. Only the writer may call this, between commands.
     */
    public void sortPastEventsByKey() {
        keyOrderUntil = published;
    }

    /**
     * The version that {@code change} replaced. The caller must have pinned the revision before it.
     */
    @Nullable KeyValue previousVersion(Version change) {
        Version old = peekPreviousVersion(change);
        return old == null ? null : load(old);
    }

    /** As {@link #previousVersion}, but does not read the value. */
    @Nullable Version peekPreviousVersion(Version change) {
        Version old = storage.reader().before(change);
        return old == null || old.isTombstone() ? null : old;
    }

    /** Returns {@code version} with its value. The caller must have pinned it. */
    KeyValue load(Version version) {
        return storage.reader().load(version);
    }

    RevisionView view(Pin pin) {
        return pin.view();
    }

    /**
     * Takes a snapshot that another thread may read while commands continue. Only the writer may
     * call this. It copies the leases but no keys. The caller must close the snapshot.
     */
    public Image snapshot() {
        // The floor is never above the compact revision, so pinning that always succeeds.
        Pin pin = requireNonNull(tryPin(compacted));
        return new Image(
                pin,
                storage.reader(pin),
                keyOrderUntil,
                published,
                quotaAlarm.isFull(),
                leases.snapshot(),
                !(storage instanceof EngineStorage onEngine) || onEngine.hasGarbage(compacted),
                true);
    }

    /**
     * @deprecated Use {@link #snapshot}.
     */
    @Deprecated
    public Image image() {
        return snapshot();
    }

    /** Stands for this store where a reference would keep it in memory after it is replaced. */
    Object identity() {
        return identity;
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
    @SuppressWarnings("try")
    public List<Key> leasedKeys(long id, Key from, long bytesMax) {
        List<Key> attached = new ArrayList<>();
        try (Pin ignored = pin()) { // keeps a retired store open
            Iterator<Key> rest = leases.keys(id, from).iterator();
            for (long taken = 0; taken < bytesMax && rest.hasNext(); ) {
                attached.add(rest.next());
                taken += SizeAccounting.cost(attached.getLast(), Value.EMPTY);
            }
        }
        return Collections.unmodifiableList(attached);
    }

    /**
     * @deprecated Use {@link #leasedKeys(long)}.
     */
    @Deprecated
    public List<Key> leased(long id) {
        return leasedKeys(id);
    }

    /**
     * Returns the first key at or after {@code from} that is attached to a lease, or null if there
     * is none. Unlike {@link #leasedKeys(long)}, this copies nothing.
     */
    @SuppressWarnings("try")
    public @Nullable Key nextLeasedKey(long id, Key from) {
        try (Pin ignored = isOnDisk() ? pin() : null) { // keeps a retired store open
            Iterator<Key> attached = leases.keys(id, from).iterator();
            return attached.hasNext() ? attached.next() : null;
        }
    }

    /** The revision of the last change; 1 in an empty store. */
    public long revision() {
        return published;
    }

    /** The oldest revision that can be read; -1 before the first compaction. */
    public long compactRevision() {
        return compacted;
    }

    /**
     * The size that counts against the quota: key, value and 256 bytes for each uncompacted
     * version, and 256 bytes for each lease. It is the same on all members after the same commands,
     * regardless of pins and garbage collection.
     */
    public long bytes() {
        return bytes;
    }

    /**
     * The total that compactions have taken off {@link #bytes} since this object was created. What
     * this grows by while a {@link #snapshot} is open is not freed until it is closed.
     */
    public long compactedBytes() {
        return compactedBytes;
    }

    /** The number of live keys. */
    public long keys() {
        return keys;
    }

    /**
     * Whether the quota alarm is raised, so that writes are rejected with {@link Refusal#NO_SPACE}.
     */
    public boolean isFull() {
        return quotaAlarm.isFull();
    }
}
