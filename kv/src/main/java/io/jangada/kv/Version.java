package io.jangada.kv;

import io.jangada.kv.internal.mvcc.KeyVersion;

/**
 * Lets the heap storage keep each {@link KeyValue} as a version, without a wrapper. The released
 * class file of KeyValue names this interface, so it keeps its name and package.
 */
sealed interface Version extends KeyVersion permits KeyValue {}
