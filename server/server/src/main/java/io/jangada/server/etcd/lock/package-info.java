/** The Lock and Election services, built on keys, leases and watches. */
@NullMarked
package io.jangada.server.etcd.lock;

import org.jspecify.annotations.NullMarked;
