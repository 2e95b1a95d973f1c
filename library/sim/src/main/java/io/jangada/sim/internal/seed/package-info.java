/**
 * Turns a seed into a run. {@link SceneGenerator} generates the cluster and the faults that a
 * {@code Family} allows, {@link SeedRunner} runs seeds, and {@link SceneShrinker} reduces a failing
 * scene to a minimal one.
 */
@NullMarked
package io.jangada.sim.internal.seed;

import org.jspecify.annotations.NullMarked;
