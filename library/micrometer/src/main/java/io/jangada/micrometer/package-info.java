/**
 * Micrometer metrics of an embedded Raft member. Start with {@link
 * io.jangada.micrometer.RaftMetrics}.
 */
@NullMarked
package io.jangada.micrometer;

import org.jspecify.annotations.NullMarked;
