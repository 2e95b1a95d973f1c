package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/**
 * Checks I6: terms and indexes never decrease, a vote is never withdrawn, and a restarted server
 * has the term and vote that are on its disk.
 */
final class MonotonicityInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "I6";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        ServerState before = turn.before();
        ServerState after = turn.after();
        if (turn.restarted()) {
            boolean known = after.term == after.disk.term() && after.vote == after.disk.vote();
            boolean soleVoterCampaigns =
                    after.members().isQuorum(1 << after.self)
                            && after.term == after.disk.term() + 1;
            return known || soleVoterCampaigns
                    ? null
                    : "a restarted server does not have the term and vote of its disk: " + after;
        }
        if (after.term < before.term || after.disk.term() < before.disk.term()) {
            return "the term of server %d went from %d back to %d"
                    .formatted(after.self, before.term, after.term);
        }
        if (after.term == before.term && before.vote != 0 && after.vote != before.vote) {
            return "server " + after.self + " changed its vote in term " + after.term;
        }
        if (after.commit < before.commit || after.applied < before.applied) {
            return "commitIndex or lastApplied of server " + after.self + " went back";
        }
        return null;
    }
}
