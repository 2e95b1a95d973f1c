package io.jangada.database;

import io.jangada.kv.Assembly;
import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Store;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Restores a store from the bytes of a {@link StoreImage}, record by record. It accepts only
 * canonical input, so a snapshot of the restored store has the same bytes.
 */
final class StoreRestorer implements Loader, StoreSnapshotReader.Sink {

    /** Receives the restored state. */
    interface Callback {
        void restored(Store store, AuthStore auth, boolean hasEventOrders);
    }

    private final Function<StoreSnapshotHeader, Assembly> assemblies;
    private final Callback callback;
    private final StoreSnapshotReader reader = new StoreSnapshotReader(this);
    private final List<EventOrder> eventOrders = new ArrayList<>();
    private AuthStore.State auth = AuthStore.State.INITIAL;
    private @Nullable Assembly assembly;

    /** Restores to the heap. */
    StoreRestorer(Callback callback) {
        this(
                header -> new Assembly(header.revision(), header.compactRevision(), header.full()),
                callback);
    }

    StoreRestorer(Function<StoreSnapshotHeader, Assembly> assemblies, Callback callback) {
        this.assemblies = assemblies;
        this.callback = callback;
    }

    @Override
    public void take(Bytes piece) {
        reader.take(piece);
    }

    @Override
    public void eventOrder(EventOrder order) {
        eventOrders.add(order);
    }

    @Override
    public void auth(AuthStore.State state) {
        auth = state;
    }

    @Override
    public void header(StoreSnapshotHeader header) {
        Assembly started = assemblies.apply(header);
        started.leaseKeeper(header.leaseKeeper());
        started.leaseGrants(header.leaseGrants());
        eventOrders.forEach(started::add);
        assembly = started;
    }

    @Override
    public void lease(Lease lease) {
        requireAssembly().add(lease);
    }

    @Override
    public void version(KeyValue version) {
        requireAssembly().add(version);
    }

    @Override
    public void end() {
        reader.end();
        callback.restored(requireAssembly().end(), new AuthStore(auth), !eventOrders.isEmpty());
    }

    private Assembly requireAssembly() {
        Assembly started = assembly;
        if (started == null) {
            throw new IllegalStateException("a snapshot record came before the header");
        }
        return started;
    }
}
