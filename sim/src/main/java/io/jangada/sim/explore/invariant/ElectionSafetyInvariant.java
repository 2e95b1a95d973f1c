package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.HistoryVariables;

import org.jspecify.annotations.Nullable;

/** Checks I1, election safety: there is at most one leader per term, over the whole history. */
final class ElectionSafetyInvariant implements ModelInvariant.OfState {
    @Override
    public String name() {
        return "I1";
    }

    @Override
    public @Nullable String check(ClusterModelState world) {
        HistoryVariables history = world.history();
        for (int term = 1; term <= history.terms(); term++) {
            if (Integer.bitCount(history.leaders(term)) > 1) {
                return "term " + term + " had two leaders";
            }
        }
        return null;
    }
}
