package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.PackedEntry;

import org.jspecify.annotations.Nullable;

/** Checks I11: every entry that was ever committed is durable on a majority. */
final class CommitDurabilityInvariant implements ModelInvariant.OfState {
    @Override
    public String name() {
        return "I11";
    }

    @Override
    public @Nullable String check(ClusterModelState world) {
        long[] committed = world.history().committed;
        int disks = world.disksWith(committed, committed.length);
        return disks >= world.quorum()
                ? null
                : "only %d disks have the whole committed log %s"
                        .formatted(disks, PackedEntry.format(committed));
    }
}
