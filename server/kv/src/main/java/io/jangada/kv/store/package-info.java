/**
 * {@link Store} executes requests. A {@link Pin} keeps a revision readable, {@link StoreSnapshot}
 * is a snapshot, and {@link StoreBuilder} restores one.
 *
 * <p>Behind them, {@code internal.command} executes requests over the interfaces of {@code
 * internal.mvcc}, which {@code internal.disk} implements.
 */
@NullMarked
package io.jangada.kv.store;

import org.jspecify.annotations.NullMarked;
