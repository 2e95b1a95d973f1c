/**
 * The multi-version (MVCC) key-value store on a storage engine. It is deterministic, knows nothing
 * of replication, reads no clock and starts no thread.
 *
 * <p>The data types are {@link Key}, {@link Value}, {@link KeyValue} and {@link KeyRange}.
 * Requests are the {@link Command}s and {@link Range}; {@link RequestValidator} validates them, and
 * {@link Store} executes them and returns a {@link Result}. A {@link Pin} keeps a revision
 * readable, {@link Watches} dispatches changes, {@link StoreSnapshot} is a snapshot, and {@link StoreBuilder}
 * restores one.
 *
 * <p>These types are facades. Behind them, {@code internal.command} executes requests and {@code
 * internal.watch} dispatches events, both over the interfaces of {@code internal.mvcc}. {@code
 * internal.disk} implements those.
 */
@NullMarked
package io.jangada.kv;

import org.jspecify.annotations.NullMarked;
