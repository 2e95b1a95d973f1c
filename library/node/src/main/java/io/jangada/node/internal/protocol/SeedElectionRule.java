package io.jangada.node.internal.protocol;

import io.jangada.node.internal.lineage.ForkTerms;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Lets only the member with the highest seed win the first election of a restored cluster.
 *
 * <p>Each member places the same state at an index from its own clock, and regards that index as
 * committed. A member with a higher seed than the leader's would acknowledge entries that it never
 * applies. A candidate whose log ends with a seed therefore counts no vote until every other voter
 * has granted one, which shows that none has a higher seed. The rule only drops messages.
 */
final class SeedElectionRule {
    private final ProtocolState state;
    private SortedSet<ServerId> granted = new TreeSet<>();

    SeedElectionRule(ProtocolState state) {
        this.state = state;
    }

    /** Returns whether the core may see {@code message}. */
    boolean admit(ServerId from, Message message) {
        boolean grants =
                (message instanceof Message.PreVoteReply preVote && preVote.granted())
                        || (message instanceof Message.RequestVoteReply vote && vote.granted());
        if (!grants) {
            return true;
        }
        Status status = state.raft.status();
        long last = status.lastLogIndex();
        if (ForkTerms.ofSeed(last, state.raft.term(last)) == 0) {
            return true;
        }
        boolean isNew = granted.add(from);
        List<ServerId> awaited =
                state.raft.members().voters().stream()
                        .filter(voter -> !voter.equals(status.self()) && !granted.contains(voter))
                        .toList();
        if (isNew && !awaited.isEmpty()) {
            state.inform("the first election after a restore still needs the members " + awaited);
        }
        return awaited.isEmpty();
    }
}
