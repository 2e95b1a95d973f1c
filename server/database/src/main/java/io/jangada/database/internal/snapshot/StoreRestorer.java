package io.jangada.database.internal.snapshot;

import io.jangada.database.StoreImage;
import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

/**
 * Restores a store from the bytes of a {@link StoreImage}, record by record. It accepts only
 * canonical input, so a snapshot of the restored store has the same bytes.
 */
public final class StoreRestorer implements Loader, StoreSnapshotReader.Sink {

    /** Receives the restored state. */
    public interface Callback {
        void restored(Store store, AuthStore auth, boolean hasEventOrders);
    }

    private final StoreBuilder builder;
    private final Callback callback;
    private final StoreSnapshotReader reader = new StoreSnapshotReader(this);
    private boolean hasEventOrders;
    private AuthStore.State auth = AuthStore.State.INITIAL;

    /**
     * @param empty receives the store, and must be discarded after a failure
     */
    public StoreRestorer(StorageEngine empty, long cacheBytes, Callback callback) {
        this.builder = new StoreBuilder(empty, cacheBytes);
        this.callback = callback;
    }

    @Override
    public void take(Bytes piece) {
        reader.take(piece);
    }

    @Override
    public void eventOrder(EventOrder order) {
        hasEventOrders = true;
        builder.add(order);
    }

    @Override
    public void auth(AuthStore.State state) {
        auth = state;
    }

    @Override
    public void header(StoreSnapshotHeader header) {
        builder.start(header);
    }

    @Override
    public void lease(Lease lease) {
        builder.add(lease);
    }

    @Override
    public void version(KeyValue version) {
        builder.add(version);
    }

    @Override
    public void end() {
        reader.end();
        callback.restored(builder.end(), new AuthStore(auth), hasEventOrders);
    }
}
