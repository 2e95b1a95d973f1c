package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/** Checks I7: the applied index is at most the commit index, which is at most the last index. */
final class IndexOrderInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "I7";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        ServerState after = turn.after();
        return after.applied <= after.commit && after.commit <= after.log.length
                ? null
                : "server %d applied %d, committed %d of %d entries"
                        .formatted(after.self, after.applied, after.commit, after.log.length);
    }
}
