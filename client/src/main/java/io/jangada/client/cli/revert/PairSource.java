package io.jangada.client.cli.revert;

import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

/** The keys under the prefix at one moment, in key order. */
interface PairSource {
    /** Returns null only after the last key, and is not called again. Any failure throws. */
    @Nullable KeyValue next() throws InterruptedException;
}
