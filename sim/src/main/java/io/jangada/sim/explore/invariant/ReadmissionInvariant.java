package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.InitialState;
import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/** Checks B1: a re-admitted server does not vote until it has caught up. */
final class ReadmissionInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "B1";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        ServerState after = turn.after();
        if (after.isReadmitted()
                && after.vote != 0
                && after.disk.log().length < InitialState.MISSED.index()) {
            return "a re-admitted server votes before it has caught up: " + after;
        }
        return null;
    }
}
