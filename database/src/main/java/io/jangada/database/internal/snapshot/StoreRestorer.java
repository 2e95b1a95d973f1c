package io.jangada.database.internal.snapshot;

import io.jangada.database.StoreImage;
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
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Restores a store from the bytes of a {@link StoreImage}, record by record. It accepts only
 * canonical input, so a snapshot of the restored store has the same bytes.
 */
public final class StoreRestorer implements Loader, StoreSnapshotReader.Sink {

    /** Receives the restored state. */
    public interface Callback {
        void restored(Store store, AuthStore auth, boolean hasEventOrders);
    }

    /** Holds the event orders, which precede the header. */
    public interface EventOrderQueue {
        void add(EventOrder order);

        /** Passes all orders on, in the order in which they were added. */
        void drainTo(Consumer<EventOrder> target);
    }

    private static final class HeapQueue implements EventOrderQueue {
        private final List<EventOrder> orders = new ArrayList<>();

        @Override
        public void add(EventOrder order) {
            orders.add(order);
        }

        @Override
        public void drainTo(Consumer<EventOrder> target) {
            orders.forEach(target);
            orders.clear();
        }
    }

    private final Function<StoreSnapshotHeader, Assembly> assemblies;
    private final Callback callback;
    private final StoreSnapshotReader reader = new StoreSnapshotReader(this);
    private final EventOrderQueue eventOrders;
    private boolean hasEventOrders;
    private AuthStore.State auth = AuthStore.State.INITIAL;
    private @Nullable Assembly assembly;

    /** Restores to the heap. */
    public StoreRestorer(Callback callback) {
        this(
                header -> new Assembly(header.revision(), header.compactRevision(), header.full()),
                new HeapQueue(),
                callback);
    }

    public StoreRestorer(
            Function<StoreSnapshotHeader, Assembly> assemblies,
            EventOrderQueue eventOrders,
            Callback callback) {
        this.eventOrders = eventOrders;
        this.assemblies = assemblies;
        this.callback = callback;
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
        Assembly started = assemblies.apply(header);
        started.leaseKeeper(header.leaseKeeper());
        started.leaseGrants(header.leaseGrants());
        eventOrders.drainTo(started::add);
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
        callback.restored(requireAssembly().end(), new AuthStore(auth), hasEventOrders);
    }

    private Assembly requireAssembly() {
        return Objects.requireNonNull(assembly, "a snapshot record came before the header");
    }
}
