package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.HistoryVariables;

import org.jspecify.annotations.Nullable;

/** Checks I10: a server votes for at most one candidate per term, over the whole history. */
final class OneVoteInvariant implements ModelInvariant.OfState {
    @Override
    public String name() {
        return "I10";
    }

    @Override
    public @Nullable String check(ClusterModelState world) {
        HistoryVariables history = world.history();
        for (int server = 1; server <= history.servers(); server++) {
            for (int term = 1; term <= history.terms(); term++) {
                if (Integer.bitCount(history.votes(server, term)) > 1) {
                    return "server " + server + " voted twice in term " + term;
                }
            }
        }
        return null;
    }
}
