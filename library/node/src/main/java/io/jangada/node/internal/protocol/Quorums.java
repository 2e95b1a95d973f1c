package io.jangada.node.internal.protocol;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Set;
import java.util.function.Predicate;

/** Tests sets of servers against a configuration, for the rules outside the core. */
public final class Quorums {
    private Quorums() {}

    /**
     * Whether {@code servers} include a majority of the voters, in both halves of a joint
     * configuration.
     */
    public static boolean isQuorum(Members members, Predicate<ServerId> servers) {
        return isMajority(members.voters(), servers)
                && (!members.isJoint() || isMajority(members.outgoing(), servers));
    }

    private static boolean isMajority(Set<ServerId> voters, Predicate<ServerId> servers) {
        return 2 * voters.stream().filter(servers).count() > voters.size();
    }
}
