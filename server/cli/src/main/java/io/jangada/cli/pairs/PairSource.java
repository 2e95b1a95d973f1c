package io.jangada.cli.pairs;

import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

/** The keys of a range at one moment, in key order. */
public interface PairSource {
    /** Returns null only after the last key, and is not called again. Any failure throws. */
    @Nullable KeyValue next() throws InterruptedException;
}
