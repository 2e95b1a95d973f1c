package io.jangada.kv.internal.restore;

import io.jangada.kv.Assembly;
import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.mvcc.StoreState;

import java.util.function.LongConsumer;

/** Stores the contents that have passed the checks of an {@link Assembly}. */
public interface AssemblyTarget {
    void add(KeyValue version);

    void add(EventOrder order);

    /**
     * Builds the change log, and counts the versions.
     *
     * @param revisions receives the revision of each change, in ascending order
     */
    SizeAccounting.Totals index(LongConsumer revisions);

    /** Does a part of {@link #index} ahead of it, and returns whether more remains. */
    default boolean indexSome(LongConsumer revisions, long changesMax) {
        return false;
    }

    OpenedStorage open(StoreState state, SortedLeases leases);
}
