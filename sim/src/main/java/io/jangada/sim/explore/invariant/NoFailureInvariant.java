package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/** Checks I23: a core never stops on a failed internal assertion. */
final class NoFailureInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "I23";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        return turn.failure() == null
                ? null
                : "server " + turn.before().self + " stops: " + turn.failure();
    }
}
