package io.jangada.sim.explore.search;

import io.jangada.sim.explore.invariant.ModelViolation;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/**
 * A {@link ServerTransition} whose server state and messages are replaced by their interned
 * numbers.
 *
 * @param next the state of the server afterwards
 * @param sent the messages sent; never modified
 * @param idle whether nothing changed and nothing was sent
 * @param forHistory the full transition if the history or the commit rule needs it, otherwise null
 */
@SuppressWarnings("ArrayRecordComponent")
record InternedTransition(
        int next,
        int[] sent,
        boolean idle,
        @Nullable ServerTransition forHistory,
        @Nullable ModelViolation violation) {}
