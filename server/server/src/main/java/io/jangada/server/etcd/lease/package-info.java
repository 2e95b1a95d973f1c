/**
 * The Lease service and the batching of renewals. Lease expiry is in {@code
 * io.jangada.database.internal.timer}.
 */
@NullMarked
package io.jangada.server.etcd.lease;

import org.jspecify.annotations.NullMarked;
