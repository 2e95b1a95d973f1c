package io.jangada.kv.internal.disk;

import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.internal.mvcc.StoreState;

/** What a store starts from. */
public record OpenedStorage(VersionStorage storage, StoreState state, SortedLeases leases) {}
