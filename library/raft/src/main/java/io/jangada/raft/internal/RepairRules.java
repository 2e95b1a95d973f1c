package io.jangada.raft.internal;

import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.RoleState.Leader;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** The rules for a log with damaged entries (R5, R6). */
final class RepairRules {
    private final RaftState state;

    RepairRules(RaftState state) {
        this.state = state;
    }

    void onRestored(long index, int size, @Nullable Members configuration) {
        state.log.restoreSuspect(index, size, configuration);
        state.reconfigure();
    }

    /**
     * Discards a damaged entry that was never committed, together with all later ones. The leader
     * steps down first, so it appends no second entry with the same index and term.
     */
    void onMissing(long term, long index, Set<ServerId> absentAt) {
        if (!(state.role instanceof Leader)
                || term != state.currentTerm()
                || index <= state.commitIndex
                || index > state.log.lastIndex()
                || !isQuorumOfEachConfiguration(absentAt, index)) {
            return;
        }
        state.becomeFollower(null);
        state.append(Entries.none(index), false);
    }

    /**
     * An earlier leader may have committed the entry under the configuration before it, under a
     * later one in this log, or under a direct successor of one of these. A quorum of each
     * configuration here intersects all those quorums. This server does not count: it may have
     * acknowledged the entry.
     */
    private boolean isQuorumOfEachConfiguration(Set<ServerId> servers, long index) {
        for (Members members : state.log.configurationsSince(index - 1)) {
            Quorum quorum = new Quorum(members);
            if (!quorum.isSatisfied(
                    i ->
                            !quorum.serverAt(i).equals(state.self)
                                    && servers.contains(quorum.serverAt(i)))) {
                return false;
            }
        }
        return true;
    }
}
