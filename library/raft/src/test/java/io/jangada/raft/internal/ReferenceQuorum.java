package io.jangada.raft.internal;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A simple reference implementation of quorums, against which {@link Quorum} is checked. */
final class ReferenceQuorum {
    private ReferenceQuorum() {}

    /**
     * Whether the condition holds for a majority of the voters and, if joint, of the outgoing
     * voters.
     */
    static boolean isSatisfied(Members members, Predicate<ServerId> condition) {
        return majority(members.voters(), condition)
                && (!members.isJoint() || majority(members.outgoing(), condition));
    }

    private static boolean majority(SortedSet<ServerId> servers, Predicate<ServerId> condition) {
        return 2 * servers.stream().filter(condition).count() > servers.size();
    }

    /** Whether every quorum of one configuration shares a server with every quorum of the other. */
    static boolean alwaysOverlap(Members one, Members other) {
        TreeSet<ServerId> union = new TreeSet<>(one.all());
        union.addAll(other.all());
        List<ServerId> all = new ArrayList<>(union);
        for (int some = 0; some < 1 << all.size(); some++) {
            int part = some;
            Predicate<ServerId> in = server -> (part >> all.indexOf(server) & 1) == 1;
            if (isSatisfied(one, in) && isSatisfied(other, in.negate())) {
                return false;
            }
        }
        return true;
    }
}
