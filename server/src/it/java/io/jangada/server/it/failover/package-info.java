/** Members that are killed, paused or partitioned. */
@NullMarked
package io.jangada.server.it.failover;

import org.jspecify.annotations.NullMarked;
