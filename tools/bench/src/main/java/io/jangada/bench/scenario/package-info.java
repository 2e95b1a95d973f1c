/** The benchmarks of a cluster. */
@NullMarked
package io.jangada.bench.scenario;

import org.jspecify.annotations.NullMarked;
