/**
 * The values of the multi-version (MVCC) key-value store. The store is deterministic, knows nothing
 * of replication, reads no clock and starts no thread.
 *
 * <p>The data types are {@link Key}, {@link Value}, {@link KeyValue} and {@link KeyRange}. Requests
 * are the {@link Command}s and {@link Range}. {@link RequestValidator} validates them, and the
 * package {@code store} executes them and returns a {@link Result}.
 */
@NullMarked
package io.jangada.kv;

import org.jspecify.annotations.NullMarked;
