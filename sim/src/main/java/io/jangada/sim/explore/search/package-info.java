/** The breadth-first search over interned states, and its reductions. */
@NullMarked
package io.jangada.sim.explore.search;

import org.jspecify.annotations.NullMarked;
