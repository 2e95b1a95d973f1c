/** The breadth-first search over interned states, and its reductions. */
@NullMarked
package io.jangada.simtools.explore.search;

import org.jspecify.annotations.NullMarked;
