package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.HistoryVariables;
import io.jangada.sim.explore.model.PackedEntry;
import io.jangada.sim.explore.model.ServerState;

import org.jspecify.annotations.Nullable;

/** Checks I5, state machine safety: all servers commit the same entry at each index. */
final class StateMachineSafetyInvariant implements ModelInvariant.OfState {
    @Override
    public String name() {
        return "I5";
    }

    @Override
    public @Nullable String check(ClusterModelState world) {
        HistoryVariables history = world.history();
        if (history.conflictIndex > 0) {
            return "two entries were committed at index " + history.conflictIndex;
        }
        for (int server = 1; server < world.servers().length; server++) {
            ServerState each = world.servers()[server];
            if (!ClusterModelState.isPrefix(each.log, (int) each.commit, history.committed)) {
                return "server %d committed %d of %s, while history has %s"
                        .formatted(
                                server,
                                each.commit,
                                PackedEntry.format(each.log),
                                PackedEntry.format(history.committed));
            }
        }
        return null;
    }
}
