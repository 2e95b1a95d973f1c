package io.jangada.kv;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The in-memory multi-version (MVCC) key-value store. Only one thread, the writer, may call {@link
 * #apply}, {@link #collectGarbage} and {@link #snapshot}. Any thread may call the other methods,
 * which never block.
 *
 * <p>A reader pins the last {@link #revision() published} revision and reads only versions up to
 * it. A revision is published after its whole command, so readers see all of a transaction or none
 * of it.
 */
public final class Store {

    private final KeyIndex keyIndex = new KeyIndex();
    private final LeaseTable leases = new LeaseTable();
    private final RevisionWriter writer = new RevisionWriter(keyIndex, leases);
    private final PinRegistry pins = new PinRegistry();
    private final QuotaAlarm quotaAlarm;

    /** Makes versions visible: the writer writes it last, and every reader reads it first. */
    private volatile long published = 1;

    private volatile long compacted = -1;

    /** The events of each revision up to this one are in key order, later ones in write order. */
    private volatile long keyOrderUntil;

    private volatile long bytes;
    private volatile long keys;
    private volatile long compactedBytes;

    /** An empty store. */
    public Store() {
        quotaAlarm = new QuotaAlarm(false);
    }

    /** Restores a store from a snapshot; {@code versions} are in revision order. */
    Store(
            LeaseTable.Snapshot leaseState,
            List<KeyValue> versions,
            long revision,
            long compactRevision,
            boolean full) {
        quotaAlarm = new QuotaAlarm(full);
        leases.restore(leaseState);
        writer.restore(versions, revision, compactRevision);
        compacted = compactRevision;
        bytes = writer.bytes();
        keys = writer.keys();
        published = revision;
    }

    /**
     * Applies a command atomically. Only the writer may call this. The command must have passed
     * {@link Rules}; it is then either applied or rejected with a {@link Refusal}, and never
     * throws.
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
        long revision = writer.commit();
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
                        range.revision() > 0 ? new RevisionView(keyIndex, range.revision()) : now;
                yield view.range(range, writer.revision(), compacted, budget);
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
        writer.revoke(revoke.id());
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
        compactedBytes = writer.compactedBytes();
        return new Result.CompactResult(published);
    }

    /**
     * Incremental garbage collection: frees versions that are compacted and not pinned. Only the
     * writer may call this, between commands. With three steps for each change made, heap use
     * follows {@link #bytes}.
     *
     * @param steps the maximum number of changes to visit
     * @return whether more can be freed now
     */
    public boolean collectGarbage(int steps) {
        long target = compacted;
        if (!writer.hasGarbage(target)) {
            return false;
        }
        long floor = pins.raiseFloor(target);
        for (int step = 0; step < steps; step++) {
            if (!writer.hasGarbage(floor)) {
                return false;
            }
            writer.collectOne(floor);
        }
        return writer.hasGarbage(floor);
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
        if (range.revision() <= 0) {
            try (Pin now = pin()) {
                return view(now).range(range, now.revision(), budget);
            }
        }
        long current = published;
        Refusal refusal = checkReadable(range.revision(), current);
        if (refusal != null) {
            return refusal;
        }
        try (Pin pinned = tryPin(range.revision())) {
            return pinned == null ? Refusal.COMPACTED : view(pinned).range(range, current, budget);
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
        if (!txn.isReadOnly()) {
            throw new IllegalArgumentException(
                    "the transaction is not read-only; apply it as a command");
        }
        try (Pin now = pin()) {
            long current = now.revision();
            TxnPlan plan = TxnPlan.of(txn, view(now));
            Refusal refusal = plan.check(operation -> checkReadable(operation, current));
            if (refusal != null) {
                return refusal;
            }
            // Pinning the oldest revision that is read protects the later ones too.
            try (Pin oldest = tryPin(plan.oldestRead(current))) {
                return oldest == null
                        ? Refusal.COMPACTED
                        : plan.run(operation -> read(operation, now, budget), () -> current);
            }
        }
    }

    private @Nullable Refusal checkReadable(Operation operation, long current) {
        return operation instanceof Range range ? checkReadable(range.revision(), current) : null;
    }

    private Result.Answer read(Operation operation, Pin now, ResultBudget budget) {
        if (!(operation instanceof Range range)) {
            throw new IllegalArgumentException("a read-only transaction may contain only ranges");
        }
        long at = range.revision() > 0 ? range.revision() : now.revision();
        return new RevisionView(keyIndex, at).range(range, now.revision(), budget);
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
        return pins.tryPin(revision) ? new Pin(this, revision) : null;
    }

    void release(Pin pin) {
        pins.release(pin.revision());
    }

    /** The events from {@code revision} on. The caller must have pinned it. */
    EventCursor changes(long revision) {
        return new EventCursor(writer.changes(revision), () -> keyOrderUntil);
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
    @Nullable KeyValue previousVersion(KeyValue change) {
        KeyHistory history = keyIndex.get(change.key());
        KeyValue old = history == null ? null : history.at(change.modRevision() - 1);
        return old == null || old.isTombstone() ? null : old;
    }

    RevisionView view(Pin pin) {
        return new RevisionView(keyIndex, pin.revision());
    }

    /**
     * Takes a snapshot that another thread may read while commands continue. Only the writer may
     * call this. It copies the leases but no keys. The caller must close the snapshot.
     */
    public Image snapshot() {
        // The floor is never above the compact revision, so pinning that always succeeds.
        Pin pin = requireNonNull(tryPin(compacted));
        long sortedUntil = keyOrderUntil;
        return new Image(
                pin,
                keyIndex,
                () -> new EventCursor(writer.changes(pin.revision()), () -> sortedUntil),
                published,
                quotaAlarm.isFull(),
                leases.snapshot());
    }

    /**
     * @deprecated Use {@link #snapshot}.
     */
    @Deprecated
    public Image image() {
        return snapshot();
    }

    /** Returns the number of leases ever granted. */
    public long leaseGrants() {
        return leases.grants();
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
        return leases.keys(id);
    }

    /**
     * @deprecated Use {@link #leasedKeys}.
     */
    @Deprecated
    public List<Key> leased(long id) {
        return leasedKeys(id);
    }

    /**
     * Returns the first key at or after {@code from} that is attached to a lease, or null if there
     * is none. Unlike {@link #leasedKeys}, this copies nothing.
     */
    public @Nullable Key nextLeasedKey(long id, Key from) {
        return leases.ceilingKey(id, from);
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
     * this grows by while a {@link #snapshot} is open stays in memory until it is closed.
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
