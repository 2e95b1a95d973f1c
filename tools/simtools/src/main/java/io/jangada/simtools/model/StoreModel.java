package io.jangada.simtools.model;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Disarm;
import io.jangada.kv.Event;
import io.jangada.kv.Fork;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The model of keys, revisions, compaction and leases, as one full map per revision. The model
 * never discards history, and it has no quota.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class StoreModel {
    /**
     * The keys of revision {@code r} at position {@code r - 1}. Copies share it and only append.
     */
    private final List<SortedMap<Key, KeyValue>> history;

    private final TreeMap<Long, Lease> leases = new TreeMap<>();

    /** The keys of the current revision, plus the changes of the command being applied. */
    private TreeMap<Key, KeyValue> keys = new TreeMap<>();

    private long revision = 1;
    private long compactRevision = -1;
    private long leaseKeeper;
    private long leaseGrants;

    /** Unwinds a command at its first refusal. */
    private static final class Refused extends Exception {
        private static final long serialVersionUID = 1;
        private final Refusal refusal;

        Refused(Refusal refusal) {
            super(null, null, false, false);
            this.refusal = refusal;
        }
    }

    StoreModel() {
        history = new ArrayList<>(List.of(new TreeMap<>()));
    }

    StoreModel(StoreModel original) {
        history = original.history;
        leases.putAll(original.leases);
        keys.putAll(original.keys);
        revision = original.revision;
        compactRevision = original.compactRevision;
        leaseKeeper = original.leaseKeeper;
        leaseGrants = original.leaseGrants;
    }

    public long revision() {
        return revision;
    }

    /** The oldest readable revision, or -1 before the first compaction. */
    public long compactRevision() {
        return compactRevision;
    }

    /** The id of the last {@link LeaseKeeper}, or 0. */
    public long leaseKeeper() {
        return leaseKeeper;
    }

    /** All leases, ordered by id. */
    public List<Lease> leases() {
        return List.copyOf(leases.values());
    }

    /** The keys attached to {@code lease}, in order. */
    public List<Key> leased(long lease) {
        return keys.values().stream().filter(kv -> kv.lease() == lease).map(KeyValue::key).toList();
    }

    /** Every key at revision {@code at}, in order, even if that revision is compacted. */
    public List<KeyValue> keysAt(long at) {
        return List.copyOf(at(at).values());
    }

    /**
     * The events of {@code keyRange} in the revisions {@code first} to {@code last} inclusive,
     * ordered by revision and key. Each has its previous version, even if that is compacted.
     */
    public List<Event> events(KeyRange keyRange, long first, long last) {
        List<Event> events = new ArrayList<>();
        for (long at = Math.max(2, first); at <= last; at++) {
            TreeSet<Key> candidates = new TreeSet<>(at(at - 1).keySet());
            candidates.addAll(at(at).keySet());
            for (Key key : candidates) {
                KeyValue kv = at(at).getOrDefault(key, KeyValue.tombstone(key, at));
                if (kv.modRevision() == at && KeyRangeModel.contains(keyRange, key)) {
                    events.add(new Event(kv, at(at - 1).get(key)));
                }
            }
        }
        return events;
    }

    private SortedMap<Key, KeyValue> at(long at) {
        return history.get((int) at - 1);
    }

    /** Evaluates a range or a read-only transaction. */
    Result read(Operation operation) {
        try {
            return execute(operation);
        } catch (Refused refused) {
            return refused.refusal;
        }
    }

    /** Applies a command, atomically. Only the newest copy may call this. */
    Result apply(Command command) {
        try {
            Result result = run(command);
            if (pendingRevision() > revision) {
                history.add(new TreeMap<>(keys));
                revision++;
            }
            return result;
        } catch (Refused refused) {
            keys = new TreeMap<>(at(revision));
            return refused.refusal;
        }
    }

    private Result run(Command command) throws Refused {
        switch (command) {
            case Put put -> {
                // etcd checks the lease first for a single put, and the key first in a transaction.
                requireLease(put);
                return put(put);
            }
            case Operation operation -> {
                return execute(operation);
            }
            case Compact(long to) -> {
                require(to > compactRevision, Refusal.COMPACTED);
                require(to <= revision, Refusal.FUTURE_REVISION);
                compactRevision = to;
                return new Result.CompactResult(revision);
            }
            case LeaseGrant(long id, long ttl) -> {
                require(!leases.containsKey(id), Refusal.LEASE_EXISTS);
                leases.put(id, new Lease(id, ++leaseGrants, ttl, ttl));
            }
            case LeaseRevoke(long id, long keeper, long lastGrant) -> {
                require(keeper == 0 || keeper == leaseKeeper, Refusal.NOT_KEEPER);
                require(isGranted(id, lastGrant), Refusal.LEASE_NOT_FOUND);
                leases.remove(id);
                keys.values().removeIf(kv -> kv.lease() == id);
            }
            case LeaseKeeper(long id) -> leaseKeeper = id;
            case LeaseCheckpoint(long keeper, var remaining, long lastGrant) -> {
                require(keeper == leaseKeeper, Refusal.NOT_KEEPER);
                remaining.stream()
                        .filter(one -> isGranted(one.id(), lastGrant))
                        .forEach(this::checkpoint);
            }
            case Disarm ignored -> {}
            case Fork fork ->
                    throw new IllegalArgumentException("the model has one history: " + fork);
        }
        return new Result.Done(pendingRevision());
    }

    private boolean isGranted(long id, long lastGrant) {
        Lease lease = leases.get(id);
        return lease != null && (lastGrant == 0 || lease.number() <= lastGrant);
    }

    private void checkpoint(LeaseCheckpoint.Remaining remaining) {
        Lease old = leases.get(remaining.id());
        if (old != null) {
            long seconds = Math.min(remaining.seconds(), old.ttl());
            leases.put(old.id(), new Lease(old.id(), old.number(), old.ttl(), seconds));
        }
    }

    /** The next revision once the command has changed a key, and the current one until then. */
    private long pendingRevision() {
        return keys.equals(at(revision)) ? revision : revision + 1;
    }

    private Result.Answer execute(Operation operation) throws Refused {
        return switch (operation) {
            case Range range -> range(range);
            case Put put -> put(put);
            case DeleteRange delete -> delete(delete);
            case Txn txn -> {
                boolean succeeded =
                        txn.compares().stream()
                                .allMatch(each -> QueryModel.holds(at(revision), each));
                List<Result.Answer> results = new ArrayList<>();
                for (Operation each : succeeded ? txn.success() : txn.failure()) {
                    results.add(execute(each));
                }
                yield new Result.TxnResult(pendingRevision(), succeeded, results);
            }
        };
    }

    private Result.Answer range(Range range) throws Refused {
        if (range.revision() <= 0) {
            return QueryModel.range(keys, range, pendingRevision());
        }
        require(range.revision() <= revision, Refusal.FUTURE_REVISION);
        require(range.revision() >= compactRevision, Refusal.COMPACTED);
        return QueryModel.range(at(range.revision()), range, pendingRevision());
    }

    private Result.Answer put(Put put) throws Refused {
        KeyValue old = keys.get(put.key());
        require(old != null || !(put.ignoreValue() || put.ignoreLease()), Refusal.KEY_NOT_FOUND);
        requireLease(put);
        long next = revision + 1;
        keys.put(
                put.key(),
                new KeyValue(
                        put.key(),
                        old == null ? next : old.createRevision(),
                        next,
                        old == null ? 1 : old.version() + 1,
                        old != null && put.ignoreValue() ? old.value() : put.value(),
                        old != null && put.ignoreLease() ? old.lease() : put.lease()));
        return new Result.PutResult(next, put.prevKv() ? old : null);
    }

    private Result.Answer delete(DeleteRange delete) {
        List<KeyValue> deleted = QueryModel.select(keys, delete.keyRange());
        deleted.forEach(kv -> keys.remove(kv.key()));
        return new Result.DeleteResult(
                pendingRevision(), deleted.size(), delete.prevKv() ? deleted : List.of());
    }

    private void requireLease(Put put) throws Refused {
        require(put.lease() == 0 || leases.containsKey(put.lease()), Refusal.LEASE_NOT_FOUND);
    }

    private static void require(boolean condition, Refusal otherwise) throws Refused {
        if (!condition) {
            throw new Refused(otherwise);
        }
    }
}
