/** The simulated hosts, their network, clocks and disks, and the faults and healing of a run. */
@NullMarked
package io.jangada.sim.internal.cluster;

import org.jspecify.annotations.NullMarked;
