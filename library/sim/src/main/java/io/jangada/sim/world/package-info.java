/**
 * Runs whole members on one thread in virtual time, with simulated disks, clocks and network. The
 * code that runs is the product's, and one seed determines everything else.
 *
 * <p>A {@link World} is one run. A {@link Workload} holds its clients, which reach the members
 * through the {@link Cluster}.
 */
@NullMarked
package io.jangada.sim.world;

import org.jspecify.annotations.NullMarked;
