/** Members that are killed, paused or partitioned. */
@NullMarked
package io.jangada.e2e.failover;

import org.jspecify.annotations.NullMarked;
