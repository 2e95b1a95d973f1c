package io.jangada.database.internal.snapshot;

import io.jangada.database.StoreImage;
import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Restores a store from the bytes of a {@link StoreImage}, record by record. It accepts only
 * canonical input, so a snapshot of the restored store has the same bytes.
 */
public final class StoreRestorer implements Loader, StoreSnapshotReader.Sink {

    /** Receives the restored state. */
    public interface Callback {
        void restored(Store store, AuthStore auth, boolean hasEventOrders);
    }

    private final StorageEngine engine;
    private final long cacheBytes;
    private final Callback callback;
    private final StoreSnapshotReader reader = new StoreSnapshotReader(this);
    private final ParkedEventOrders eventOrders;
    private boolean hasEventOrders;
    private AuthStore.State auth = AuthStore.State.INITIAL;
    private @Nullable StoreBuilder builder;

    /**
     * @param empty receives the store, and must be discarded after a failure
     */
    public StoreRestorer(StorageEngine empty, long cacheBytes, Callback callback) {
        this.engine = empty;
        this.cacheBytes = cacheBytes;
        this.callback = callback;
        this.eventOrders = new ParkedEventOrders(empty);
    }

    @Override
    public void take(Bytes piece) {
        reader.take(piece);
    }

    @Override
    public void eventOrder(EventOrder order) {
        hasEventOrders = true;
        eventOrders.add(order);
    }

    @Override
    public void auth(AuthStore.State state) {
        auth = state;
    }

    @Override
    public void header(StoreSnapshotHeader header) {
        StoreBuilder started =
                new StoreBuilder(
                        engine,
                        cacheBytes,
                        header.revision(),
                        header.compactRevision(),
                        header.full());
        started.histories(header.histories());
        started.leaseKeeper(header.leaseKeeper());
        started.leaseGrants(header.leaseGrants());
        eventOrders.drainTo(started::add);
        builder = started;
    }

    @Override
    public void lease(Lease lease) {
        requireBuilder().add(lease);
    }

    @Override
    public void version(KeyValue version) {
        requireBuilder().add(version);
    }

    @Override
    public void end() {
        reader.end();
        callback.restored(requireBuilder().end(), new AuthStore(auth), hasEventOrders);
    }

    private StoreBuilder requireBuilder() {
        return Objects.requireNonNull(builder, "a snapshot record came before the header");
    }
}
