package io.jangada.kv.internal.mvcc;

/**
 * All of a store between two commands, except its versions and leases.
 *
 * @param keyOrderUntil the last revision whose events are in key order; see {@code
 *     Store.sortEventsByKey}
 * @param full whether the quota alarm is raised
 */
public record StoreState(
        long revision,
        long compactRevision,
        long keyOrderUntil,
        boolean full,
        SizeAccounting.Totals totals,
        long leaseKeeper,
        long leaseGrants,
        long leaseCount) {

    public static final long FIRST_WRITE_REVISION = 2;

    public static final StoreState EMPTY =
            new StoreState(1, -1, 0, false, SizeAccounting.Totals.ZERO, 0, 0, 0);
}
