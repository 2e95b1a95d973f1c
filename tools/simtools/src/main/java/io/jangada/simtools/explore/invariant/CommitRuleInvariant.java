package io.jangada.simtools.explore.invariant;

import io.jangada.simtools.explore.model.ClusterModelState;
import io.jangada.simtools.explore.model.PackedEntry;
import io.jangada.simtools.explore.model.ServerState;
import io.jangada.simtools.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/**
 * Checks I8, the commit rule: a leader advances its commit index only to an entry of its own term
 * that is durable on a quorum, or to one that a snapshot proves committed. It needs both the
 * transition and the cluster state that results from it.
 */
public final class CommitRuleInvariant {

    private CommitRuleInvariant() {}

    public static @Nullable String check(ServerTransition transition, ClusterModelState cluster) {
        ServerState after = transition.after();
        ServerState before = transition.before();
        // A leader steps down in the step that commits its removal.
        boolean leads = before.isLeader() && before.term == after.term;
        boolean installs = before.isDownloading() && !after.isDownloading();
        if (!leads || installs || !transition.advancesCommit()) {
            return null;
        }
        long entry = after.log[(int) after.commit - 1];
        if (PackedEntry.term(entry) != after.term) {
            return "leader %d of term %d commits up to index %d, an entry of term %d"
                    .formatted(after.self, after.term, after.commit, PackedEntry.term(entry));
        }
        int disks = cluster.disksWith(after.log, (int) after.commit);
        // With writes that are durable at once, one transition can append and commit a
        // configuration.
        boolean changed = after.commit > before.log.length;
        return (changed ? after : before).members().isQuorum(disks)
                ? null
                : "leader %d commits up to index %d, which is on %d disks"
                        .formatted(after.self, after.commit, Integer.bitCount(disks));
    }
}
