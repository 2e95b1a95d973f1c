/**
 * Turns a seed into a run. {@link Draw} generates the cluster and the faults that a {@link Family}
 * allows, {@link SeedRunner} runs seeds, and {@link SceneShrinker} reduces a failing scene to a
 * minimal one.
 */
@NullMarked
package io.jangada.sim.seed;

import org.jspecify.annotations.NullMarked;
