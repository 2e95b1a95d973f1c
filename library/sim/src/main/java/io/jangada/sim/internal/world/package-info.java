/**
 * Describes a run: {@link Setup} is its cluster, and {@link Fault} its faults. The hosts, the
 * network and virtual time are in {@code io.jangada.sim.internal.cluster}.
 */
@NullMarked
package io.jangada.sim.internal.world;

import org.jspecify.annotations.NullMarked;
