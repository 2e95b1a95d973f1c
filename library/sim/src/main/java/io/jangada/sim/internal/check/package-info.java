/**
 * Checks the safety invariants at every step of a run, with one small class for each invariant of
 * {@code docs/contributing/rules.md}.
 *
 * <p>Read in this order: {@code InvariantOracle}, which receives everything that the members do;
 * {@code ShadowMember} and {@code ClusterHistory}, its records of one member and of the whole
 * cluster; {@code Invariant} and its subclasses.
 */
@NullMarked
package io.jangada.sim.internal.check;

import org.jspecify.annotations.NullMarked;
