package io.jangada.sim.check;

import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

/** I4: a newly elected leader has every entry that was ever committed (Raft paper, figure 3). */
final class LeaderCompleteness extends Invariant {
    LeaderCompleteness() {
        super("I4");
    }

    @Override
    @Nullable String onStep(ClusterView sight, ShadowMember server, Status now) {
        if (now.role() != Standing.LEADER || server.leads(now.currentTerm())) {
            return null;
        }
        countComparison();
        DigestLog committed = sight.history().committed;
        return server.log.matchesUpTo(committed, committed.last())
                ? null
                : "%s was elected leader of term %d without committed entry %d of term %d"
                        .formatted(
                                server,
                                now.currentTerm(),
                                committed.last(),
                                committed.term(committed.last()));
    }
}
