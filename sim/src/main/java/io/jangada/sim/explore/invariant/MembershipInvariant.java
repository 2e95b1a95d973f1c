package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ModelMembers;
import io.jangada.sim.explore.model.PackedEntry;
import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/**
 * Checks I14: a server uses the latest configuration of its log. A leader appends one only when the
 * previous one and an entry of its term are committed, and the quorums of the two intersect.
 */
final class MembershipInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "I14";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        ServerState after = turn.after();
        if (!after.membersInEffect().equals(after.members())) {
            return "the configuration %s is in effect at %s"
                    .formatted(after.membersInEffect(), after);
        }
        boolean leads = turn.before().isLeader() && turn.before().term == after.term;
        for (int i = turn.before().log.length; leads && i < after.log.length; i++) {
            ModelMembers next = PackedEntry.members(after.log[i]);
            if (next == null) {
                continue;
            }
            ModelMembers previous = after.bounds.membersAt(after.log, i);
            long commit = Math.min(after.commit, i);
            if (PackedEntry.termAt(after.log, commit) != after.term
                    || !after.bounds.membersAt(after.log, commit).equals(previous)) {
                return "a membership change starts too early at " + after;
            }
            if (!previous.intersects(next)) {
                return "%s and its successor %s have disjoint quorums".formatted(previous, next);
            }
        }
        return null;
    }
}
