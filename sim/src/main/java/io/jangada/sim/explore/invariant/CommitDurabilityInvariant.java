package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.ModelFeature;
import io.jangada.sim.explore.model.ModelMembers;
import io.jangada.sim.explore.model.PackedEntry;

import org.jspecify.annotations.Nullable;

/**
 * Checks I11: every entry that was ever committed is durable on a quorum. While the members change,
 * that may be a quorum of the next configuration, so it only has to intersect every quorum of the
 * committed one.
 */
final class CommitDurabilityInvariant implements ModelInvariant.OfState {
    @Override
    public String name() {
        return "I11";
    }

    @Override
    public @Nullable String check(ClusterModelState world) {
        long[] committed = world.history().committed;
        int disks = world.disksWith(committed, committed.length);
        ModelMembers members = world.bounds().membersAt(committed, committed.length);
        boolean changes = world.bounds().feature() == ModelFeature.MEMBERSHIP;
        return members.isQuorum(disks) || (changes && !members.isQuorum(~disks))
                ? null
                : "only %d disks have the whole committed log %s"
                        .formatted(Integer.bitCount(disks), PackedEntry.format(committed));
    }
}
