/**
 * Turns a seed into a run: {@link Draw} generates the cluster, and the faults that a {@link Family}
 * allows.
 */
@NullMarked
package io.jangada.sim.seed;

import org.jspecify.annotations.NullMarked;
