/** The random numbers of a workload, which the seed of its run determines. */
@NullMarked
package io.jangada.sim.chance;

import org.jspecify.annotations.NullMarked;
