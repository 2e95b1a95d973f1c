package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.HistoryVariables;
import io.jangada.sim.explore.model.PackedEntry;
import io.jangada.sim.explore.model.ServerState;

import org.jspecify.annotations.Nullable;

/** Checks I4, leader completeness: a leader has every entry committed in an earlier term. */
final class LeaderCompletenessInvariant implements ModelInvariant.OfState {
    @Override
    public String name() {
        return "I4";
    }

    @Override
    public @Nullable String check(ClusterModelState world) {
        for (int server = 1; server < world.servers().length; server++) {
            ServerState each = world.servers()[server];
            int missing = each.isLeader() ? missing(each, world.history()) : 0;
            if (missing > 0) {
                return "leader %d of term %d has the log %s, which lacks entry %d of the committed log %s"
                        .formatted(
                                server,
                                each.term,
                                PackedEntry.format(each.log),
                                missing,
                                PackedEntry.format(world.history().committed));
            }
        }
        return null;
    }

    /** Returns the first committed index that {@code leader} lacks, or 0. */
    private static int missing(ServerState leader, HistoryVariables history) {
        for (int i = 0; i < history.committed.length; i++) {
            boolean due = history.committedIn[i] < leader.term;
            if (due && (i >= leader.log.length || leader.log[i] != history.committed[i])) {
                return i + 1;
            }
        }
        return 0;
    }
}
