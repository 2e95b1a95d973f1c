/** The persistent tree of leases. */
@NullMarked
package io.jangada.kv.internal.lease;

import org.jspecify.annotations.NullMarked;
