/**
 * The model checker: explores every interleaving of a few servers within bounds, by stepping the
 * shipped protocol.
 *
 * <p>Read in this order: {@code model} (what is explored: {@code ModelFeature}, {@code
 * ServerState}, and {@code ModelDriver}, which steps the protocol), {@code invariant} (what must
 * hold), {@code search} ({@code MoveGenerator} and {@code ModelChecker}). simtools/EXPLORE.md
 * explains why each reduction is sound.
 *
 * <p>Nothing in these packages prints, starts a thread or reads a clock.
 */
@NullMarked
package io.jangada.simtools.explore;

import org.jspecify.annotations.NullMarked;
