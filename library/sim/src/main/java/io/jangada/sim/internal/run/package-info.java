/**
 * Assembles one run: {@link ConfiguredWorld} adds the checks and the extensions of a {@link
 * Variant} to a cluster.
 */
@NullMarked
package io.jangada.sim.internal.run;

import org.jspecify.annotations.NullMarked;
