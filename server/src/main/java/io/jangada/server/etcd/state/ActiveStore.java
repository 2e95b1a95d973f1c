package io.jangada.server.etcd.state;

import io.jangada.kv.Store;

/** A store and the strategy that was chosen for it. A restore or a conversion replaces both. */
public record ActiveStore(Store store, StoreStrategy strategy) {}
