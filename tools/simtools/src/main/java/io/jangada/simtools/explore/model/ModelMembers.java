package io.jangada.simtools.explore.model;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A configuration as three bit sets, in which server s is bit s. The invariants count quorums with
 * it, so that they do not rely on the code that they check.
 */
public record ModelMembers(int voters, int outgoing, int learners) {
    private static final int SET_BITS = 6;
    private static final int SET_MASK = (1 << SET_BITS) - 1;
    static final int PACKED_BITS = 3 * SET_BITS;

    public static ModelMembers of(Members members) {
        return new ModelMembers(
                bits(members.voters()), bits(members.outgoing()), bits(members.learners()));
    }

    private static int bits(Set<ServerId> servers) {
        return servers.stream().mapToInt(server -> 1 << (int) server.value()).sum();
    }

    Members toMembers() {
        return new Members(ids(voters), ids(outgoing), ids(learners));
    }

    /** Like {@link #toMembers}, with learners that a leader promotes unasked. */
    Members toJoiningMembers() {
        return new Members(ids(voters), ids(outgoing), ids(learners), ids(learners), Bytes.EMPTY);
    }

    private static SortedSet<ServerId> ids(int set) {
        SortedSet<ServerId> ids = new TreeSet<>();
        for (int rest = set; rest != 0; rest &= rest - 1) {
            ids.add(new ServerId(Integer.numberOfTrailingZeros(rest)));
        }
        return ids;
    }

    static ModelMembers unpack(int packed) {
        return new ModelMembers(
                packed & SET_MASK, (packed >> SET_BITS) & SET_MASK, packed >> (2 * SET_BITS));
    }

    int pack() {
        return voters | (outgoing << SET_BITS) | (learners << (2 * SET_BITS));
    }

    public boolean contains(int server) {
        return ((voters | outgoing | learners) & (1 << server)) != 0;
    }

    public boolean isQuorum(int servers) {
        return isMajority(servers, voters) && (outgoing == 0 || isMajority(servers, outgoing));
    }

    private static boolean isMajority(int servers, int set) {
        return 2 * Integer.bitCount(servers & set) > Integer.bitCount(set);
    }

    /** Whether every quorum of this configuration shares a server with every one of the other. */
    public boolean intersects(ModelMembers other) {
        return IntStream.rangeClosed(0, SET_MASK)
                .noneMatch(set -> isQuorum(set) && other.isQuorum(~set));
    }

    @Override
    public String toString() {
        return ids(voters)
                + (outgoing == 0 ? "" : "&" + ids(outgoing))
                + (learners == 0 ? "" : "+" + ids(learners));
    }
}
