package io.jangada.node.internal.protocol;

import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

/**
 * Decides whether a member that has just started may elect itself without an election timeout.
 *
 * <p>It is not enough to be the only voter of the latest configuration. A leader that has removed
 * itself leads until that entry is committed, and may hold a lease that this member granted before
 * it restarted (Raft thesis §4.2.2, §6.4.1).
 */
final class SoleVoterRule {
    private SoleVoterRule() {}

    /**
     * Whether a new cluster was forced and has not run yet. Its configuration is the first entry of
     * a term, which otherwise is a leader's no-op.
     */
    static boolean endsWithForcedConfiguration(Entries log, long prevTerm) {
        long last = log.last();
        return log.configurations().containsKey(last)
                && log.term(last) > (last == log.first() ? prevTerm : log.term(last - 1));
    }

    /**
     * @param forced whether the configuration was forced, so that no other member is left
     */
    static boolean mayCampaignAtOnce(Raft raft, boolean forced) {
        Status status = raft.status();
        if (status.role() != Standing.FOLLOWER || status.leader() != null) {
            return false;
        }
        boolean votedForSelf = status.self().equals(raft.votedFor());
        for (long index = status.lastLogIndex();
                index >= status.firstLogIndex() - 1
                        && isSoleVoter(raft.members(index), status.self());
                index--) {
            // After the term of such an entry, no other member wins without this member's vote.
            boolean superseded = votedForSelf && raft.term(index) < status.currentTerm();
            if (forced || superseded || index <= status.commitIndex()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSoleVoter(Members members, ServerId self) {
        return !members.isJoint() && members.voters().size() == 1 && members.isVoter(self);
    }
}
