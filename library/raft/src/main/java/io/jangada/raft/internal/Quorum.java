package io.jangada.raft.internal;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/**
 * Counts majorities for one configuration; no other class does. A joint configuration needs
 * separate majorities of its voters and of its outgoing voters (Raft thesis §4.3). Learners never
 * count, and neither does a leader that is not a voter.
 *
 * <p>Servers are identified by their <em>position</em> in {@link Members#all()}. Instances are
 * immutable.
 */
final class Quorum {
    /** All servers, indexed by position. */
    private final ServerId[] servers;

    /** The positions of the voters. */
    private final int[] voters;

    /** The positions of the outgoing voters; empty unless the configuration is joint. */
    private final int[] outgoing;

    Quorum(Members members) {
        servers = members.all().toArray(ServerId[]::new);
        voters = members.voters().stream().mapToInt(this::positionOf).toArray();
        outgoing = members.outgoing().stream().mapToInt(this::positionOf).toArray();
    }

    int serverCount() {
        return servers.length;
    }

    ServerId serverAt(int position) {
        return servers[position];
    }

    /** The position of {@code server}, or -1 if it is not a member. */
    int positionOf(ServerId server) {
        for (int i = 0; i < servers.length; i++) {
            if (servers[i].equals(server)) {
                return i;
            }
        }
        return -1;
    }

    /**
     * For each position, the same server's position in {@code before}, or -1 if the server is new.
     */
    int[] previousPositions(Quorum before) {
        return Arrays.stream(servers).mapToInt(before::positionOf).toArray();
    }

    /** Whether the servers that satisfy the condition form a quorum. */
    boolean isSatisfied(IntPredicate condition) {
        return quorumValue(position -> condition.test(position) ? 1 : 0) == 1;
    }

    /** The largest value that a quorum has reached. */
    long quorumValue(IntToLongFunction values) {
        long reached = majorityValue(voters, values);
        return outgoing.length == 0 ? reached : Math.min(reached, majorityValue(outgoing, values));
    }

    /** There are few voters, so counting is faster than sorting and allocates nothing. */
    private static long majorityValue(int[] positions, IntToLongFunction values) {
        long best = Long.MIN_VALUE;
        for (int candidate : positions) {
            long value = values.applyAsLong(candidate);
            if (value > best && hasMajorityAtLeast(positions, values, value)) {
                best = value;
            }
        }
        return best;
    }

    private static boolean hasMajorityAtLeast(
            int[] positions, IntToLongFunction values, long value) {
        int count = 0;
        for (int position : positions) {
            if (values.applyAsLong(position) >= value) {
                count++;
            }
        }
        return 2 * count > positions.length;
    }
}
