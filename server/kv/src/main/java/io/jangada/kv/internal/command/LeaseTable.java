package io.jangada.kv.internal.command;

import io.jangada.kv.Key;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.internal.disk.VersionStorage;
import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.internal.mvcc.StoreState;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * All leases, which are always on the heap; the storage knows their keys. Only the writer changes
 * them; a concurrent reader sees each lease as it was before or after a command.
 */
public final class LeaseTable {

    /** The bytes that a lease counts against the quota, for its objects and map entries. */
    public static final long OVERHEAD = 256;

    private final VersionStorage storage;
    private volatile SortedLeases byId;

    /**
     * The id of the current {@link LeaseKeeper}; 0 before the first. Accessed only by the writer.
     */
    private long keeper;

    /** The number of leases ever granted. */
    private volatile long grants;

    public LeaseTable(VersionStorage storage, StoreState state, SortedLeases all) {
        this.storage = storage;
        byId = all;
        keeper = state.leaseKeeper();
        grants = state.leaseGrants();
    }

    public void setKeeper(long id) {
        keeper = id;
    }

    public boolean isKeeper(long id) {
        return keeper == id;
    }

    public boolean has(long id) {
        return find(id) != null;
    }

    /** Whether the lease exists, and unless {@code lastGrant} is 0, is no later than that grant. */
    public boolean has(long id, long lastGrant) {
        Lease lease = find(id);
        return lease != null && (lastGrant == 0 || lease.number() <= lastGrant);
    }

    public long keeper() {
        return keeper;
    }

    public int count() {
        return byId.size();
    }

    public void grant(long id, long ttl) {
        long number = grants + 1;
        save(new Lease(id, number, ttl, ttl));
        grants = number;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the writer changes it.
    private void save(Lease lease) {
        byId = byId.with(lease);
        storage.saveLease(lease.id(), lease);
    }

    public long grants() {
        return grants;
    }

    /** Removes a lease and returns the keys that were attached to it, in order. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the writer changes it.
    public Iterable<Key> remove(long id) {
        if (!has(id)) {
            return List.of();
        }
        byId = byId.without(id);
        storage.saveLease(id, null);
        return storage.leasedKeys(id, Key.EMPTY);
    }

    public void setRemaining(long id, long seconds) {
        Lease old = byId.find(id);
        if (old != null) {
            save(new Lease(id, old.number(), old.ttl(), Math.clamp(seconds, 0, old.ttl())));
        }
    }

    public @Nullable Lease find(long id) {
        return byId.find(id);
    }

    /** The attached keys from {@code from} on, in order; none if the lease does not exist. */
    public Iterable<Key> keys(long id, Key from) {
        return has(id) ? storage.leasedKeys(id, from) : List.of();
    }

    /** Takes back the removal of a lease whose keys could not be deleted. */
    public void undoRemove(SortedLeases before) {
        byId = before;
    }

    /** All leases, ordered by id. */
    public SortedLeases all() {
        return byId;
    }

    public long bytes() {
        return OVERHEAD * count();
    }
}
