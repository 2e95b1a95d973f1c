/** The source's port over etcd's gRPC API. */
@NullMarked
package io.jangada.standby.etcd;

import org.jspecify.annotations.NullMarked;
