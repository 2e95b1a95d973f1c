package io.jangada.kv.store;

import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;

import org.jspecify.annotations.Nullable;

/** The versions of a store snapshot, and the order of their events. One thread at a time reads. */
public interface VersionSource extends AutoCloseable {
    /**
     * Returns the order of the next revision whose events are not in key order; null after the
     * last.
     */
    @Nullable EventOrder nextEventOrder();

    /**
     * Returns the next version or tombstone, ordered by key and then by revision; null after the
     * last.
     */
    @Nullable KeyValue next();

    @Override
    void close();
}
