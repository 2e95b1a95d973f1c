package io.jangada.kv.internal.restore;

import io.jangada.kv.internal.lease.SortedLeases;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.mvcc.VersionStorage;

/** What a store starts from. */
public record OpenedStorage(VersionStorage storage, StoreState state, SortedLeases leases) {}
