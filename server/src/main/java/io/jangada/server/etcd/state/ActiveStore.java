package io.jangada.server.etcd.state;

import io.jangada.kv.Store;
import io.jangada.kv.engine.StorageEngine;

/** A store and the strategy that was chosen for it. A restore or a conversion replaces both. */
public record ActiveStore(Store store, StoreStrategy strategy) {
    /** See {@link StorageEngine#hasOversizedKeys}. */
    public boolean hasOversizedKeys() {
        StorageEngine engine = store.engine();
        return engine != null && engine.hasOversizedKeys();
    }
}
