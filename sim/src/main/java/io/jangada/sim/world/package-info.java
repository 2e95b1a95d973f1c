/**
 * Runs whole members on one thread in virtual time, with simulated disks, clocks and network. The
 * code that runs is the product's, and one seed determines everything else.
 *
 * <p>Read in this order: {@link World}, one run; {@link Setup} and {@link Trouble}, its cluster and
 * its faults; {@link Workload} and {@link Cluster}, the clients. The hosts, the network and virtual
 * time are in {@code io.jangada.sim.internal.cluster}.
 */
@NullMarked
package io.jangada.sim.world;

import org.jspecify.annotations.NullMarked;
