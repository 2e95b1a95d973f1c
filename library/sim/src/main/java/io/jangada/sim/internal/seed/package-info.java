/**
 * Turns a seed into a scene: {@link SceneGenerator} generates the cluster and the faults that a
 * {@code Family} allows.
 */
@NullMarked
package io.jangada.sim.internal.seed;

import org.jspecify.annotations.NullMarked;
