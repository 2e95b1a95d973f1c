package io.jangada.server.member;

import io.jangada.kv.Store;
import io.jangada.server.etcd.state.ActiveStore;
import io.jangada.server.etcd.state.DiskStrategy;
import io.jangada.server.etcd.state.StoreStrategy;
import io.jangada.server.legacy.HeapStrategy;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Chooses the strategy for each store that is opened, restored or converted. Thread-safe. */
public final class StoreSelector implements Supplier<ActiveStore> {
    private final Supplier<Store> stores;
    private final StoreStrategy onHeap;
    private volatile ActiveStore active;

    /**
     * @param largestHeapBytes supplies the heap that the process has or can restart with
     */
    public StoreSelector(Supplier<Store> stores, LongSupplier largestHeapBytes) {
        this.stores = stores;
        this.onHeap = new HeapStrategy(Runtime.getRuntime().maxMemory(), largestHeapBytes);
        this.active = choose(stores.get());
    }

    /**
     * A reader may meet a new store before the apply thread reports it, so the first one chooses.
     */
    @Override
    public ActiveStore get() {
        ActiveStore known = active;
        return known.store().equals(stores.get()) ? known : replace();
    }

    private synchronized ActiveStore replace() {
        active = choose(stores.get());
        return active;
    }

    private ActiveStore choose(Store store) {
        return new ActiveStore(store, store.isOnDisk() ? DiskStrategy.INSTANCE : onHeap);
    }
}
