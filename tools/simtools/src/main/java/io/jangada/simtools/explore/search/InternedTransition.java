package io.jangada.simtools.explore.search;

import io.jangada.sim.check.Violation;
import io.jangada.simtools.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * A {@link ServerTransition} whose server state and messages are replaced by their interned
 * numbers.
 *
 * @param next the state of the server afterwards
 * @param sent the messages sent; never modified
 * @param idle whether nothing changed, nothing was sent and no invariant was violated
 * @param forHistory the full transition if the history or the commit rule needs it, otherwise null
 */
@SuppressWarnings("ArrayRecordComponent")
record InternedTransition(
        int next,
        int[] sent,
        boolean idle,
        Set<String> probes,
        @Nullable ServerTransition forHistory,
        @Nullable Violation violation) {}
