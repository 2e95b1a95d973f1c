package io.jangada.server.etcd.state;

import io.jangada.kv.Store;

import java.util.function.Supplier;

/** Measures what only an open snapshot keeps, and the quota therefore no longer counts. */
public final class SnapshotRetention {
    private final Supplier<Store> store;
    private final Store pinned;
    private final long compactedBefore;

    /** Starts to measure for a snapshot of the store that {@code store} supplies now. */
    public SnapshotRetention(Supplier<Store> store) {
        this.store = store;
        this.pinned = store.get();
        this.compactedBefore = pinned.compactedBytes();
    }

    /** In the units of the quota. */
    @SuppressWarnings("ReferenceEquality")
    public long bytes() {
        long compacted = pinned.compactedBytes() - compactedBefore;
        return store.get() == pinned ? compacted : compacted + pinned.bytes();
    }
}
