package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.PackedEntry;
import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/** Checks I2, leader append-only: a leader never removes or overwrites entries of its log. */
final class AppendOnlyInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "I2";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        ServerState before = turn.before();
        ServerState after = turn.after();
        boolean same =
                before.isLeader()
                        && after.isLeader()
                        && before.term == after.term
                        && !turn.restarted();
        return !same || ClusterModelState.isPrefix(before.log, before.log.length, after.log)
                ? null
                : "the log of leader %d changed from %s to %s"
                        .formatted(
                                after.self,
                                PackedEntry.format(before.log),
                                PackedEntry.format(after.log));
    }
}
