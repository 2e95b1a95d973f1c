package io.jangada.database.internal.snapshot;

import io.jangada.kv.Histories;

/**
 * The header record of a store snapshot.
 *
 * @param full whether the quota alarm is raised
 * @param leaseKeeper the id of the current {@link io.jangada.kv.LeaseKeeper}; 0 before the first
 * @param leaseGrants how many leases were ever granted
 * @param leases the number of lease records that follow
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
    boolean hasLeases() {
        return leaseKeeper != 0 || leaseGrants != 0 || leases != 0;
    }
}
