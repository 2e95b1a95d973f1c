package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * All leases, which are always on the heap; the storage knows their keys. Only the writer changes
 * them; a concurrent reader sees each lease as it was before or after a command.
 */
final class LeaseTable {

    /** The bytes that a lease counts against the quota, for its objects and map entries. */
    static final long OVERHEAD = 256;

    private final VersionStorage storage;
    private final ConcurrentSkipListMap<Long, Lease> byId = new ConcurrentSkipListMap<>();

    private volatile int count;

    /**
     * The id of the current {@link LeaseKeeper}; 0 before the first. Accessed only by the writer.
     */
    private long keeper;

    /** The number of leases ever granted. */
    private volatile long grants;

    LeaseTable(VersionStorage storage, Snapshot snapshot) {
        this.storage = storage;
        snapshot.all.forEach(lease -> byId.put(lease.id(), lease));
        count = snapshot.all.size();
        keeper = snapshot.keeper;
        grants = snapshot.grants;
    }

    void setKeeper(long id) {
        keeper = id;
    }

    boolean isKeeper(long id) {
        return keeper == id;
    }

    boolean has(long id) {
        return byId.containsKey(id);
    }

    long keeper() {
        return keeper;
    }

    int count() {
        return count;
    }

    void grant(long id, long ttl) {
        long number = grants + 1;
        save(new Lease(id, number, ttl, ttl));
        addToCount(1);
        grants = number;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the writer changes it.
    private void addToCount(int change) {
        count += change;
    }

    private void save(Lease lease) {
        byId.put(lease.id(), lease);
        storage.saveLease(lease.id(), lease);
    }

    long grants() {
        return grants;
    }

    /** Removes a lease and returns the keys that were attached to it, in order. */
    Iterable<Key> remove(long id) {
        if (byId.remove(id) == null) {
            return List.of();
        }
        addToCount(-1);
        storage.saveLease(id, null);
        return storage.detachKeys(id);
    }

    void setRemaining(long id, long seconds) {
        Lease old = byId.get(id);
        if (old != null) {
            save(new Lease(id, old.number(), old.ttl(), Math.clamp(seconds, 0, old.ttl())));
        }
    }

    @Nullable Lease find(long id) {
        return byId.get(id);
    }

    /** The attached keys from {@code from} on, in order; none if the lease does not exist. */
    Iterable<Key> keys(long id, Key from) {
        return has(id) ? storage.leasedKeys(id, from) : List.of();
    }

    /**
     * A copy of the lease state for a snapshot.
     *
     * @param keeper the id of the current {@link LeaseKeeper}; 0 before the first
     * @param grants how many leases were ever granted
     * @param all the leases, ordered by id
     */
    record Snapshot(long keeper, long grants, List<Lease> all) {}

    Snapshot snapshot() {
        return new Snapshot(keeper, grants, all());
    }

    /** All leases, ordered by id. */
    List<Lease> all() {
        return List.copyOf(byId.values());
    }

    long bytes() {
        return OVERHEAD * count;
    }
}
