/**
 * {@link SeedRunner} runs seeds with the built-in workloads, and {@link SceneShrinker} reduces a
 * failing scene to a minimal one.
 */
@NullMarked
package io.jangada.simtools.seed;

import org.jspecify.annotations.NullMarked;
