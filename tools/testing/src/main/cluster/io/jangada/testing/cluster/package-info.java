/**
 * Runs clusters of real processes for the benchmarks and the end-to-end tests. It uses only the
 * JDK, because {@code bench} compiles it into its main classes and {@code e2e} into its tests.
 */
@NullMarked
package io.jangada.testing.cluster;

import org.jspecify.annotations.NullMarked;
