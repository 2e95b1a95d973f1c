package io.jangada.kv.store;

import io.jangada.kv.Histories;

/**
 * All of a store snapshot but its leases, its versions and the order of their events.
 *
 * @param compactRevision -1 if the store was never compacted
 * @param full whether the quota alarm is raised
 * @param leaseKeeper the id of the current {@link io.jangada.kv.LeaseKeeper}; 0 before the first
 * @param leaseGrants how many leases were ever granted
 * @param leases the number of leases
 */
public record StoreSnapshotHeader(
        long revision,
        long compactRevision,
        boolean full,
        long leaseKeeper,
        long leaseGrants,
        long leases,
        Histories histories) {

    /** Whether there is lease state, which needs format version 2. */
    public boolean hasLeases() {
        return leaseKeeper != 0 || leaseGrants != 0 || leases != 0;
    }
}
