/** Deterministic random number streams, all derived from the seed of a run. */
@NullMarked
package io.jangada.sim.internal.chance;

import org.jspecify.annotations.NullMarked;
