/** Micrometer metrics of an embedded Raft member. */
@NullMarked
package io.jangada.micrometer;

import org.jspecify.annotations.NullMarked;
