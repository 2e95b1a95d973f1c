/**
 * The safety invariants of docs/contributing/rules.md, over the states and transitions of the
 * model.
 */
@NullMarked
package io.jangada.simtools.explore.invariant;

import org.jspecify.annotations.NullMarked;
