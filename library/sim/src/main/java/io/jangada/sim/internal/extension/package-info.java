/** The accidents and checks that a run may have besides the faults of its scene. */
@NullMarked
package io.jangada.sim.internal.extension;

import org.jspecify.annotations.NullMarked;
