package io.jangada.raft;

import io.jangada.raft.internal.check.Check;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A cluster configuration: the voters, the learners and their addresses. Instances are immutable.
 *
 * <p>If {@code outgoing} is not empty the configuration is joint (Raft thesis §4.3), and every
 * decision needs both a majority of {@code voters} and a majority of {@code outgoing}. The
 * constructors throw {@link IllegalStateException} if the sets break the rules below.
 *
 * @param voters the voting servers; empty only in {@link #NONE}
 * @param outgoing the voters of the previous configuration; empty unless this one is joint
 * @param learners the servers that receive the log without voting, disjoint from {@code voters}. A
 *     learner that is also in {@code outgoing} votes until the joint configuration ends.
 * @param joining the learners that the leader promotes to voters as soon as they have caught up
 * @param addresses the servers' addresses in the transport's format; the core only stores them
 */
public record Members(
        SortedSet<ServerId> voters,
        SortedSet<ServerId> outgoing,
        SortedSet<ServerId> learners,
        SortedSet<ServerId> joining,
        Bytes addresses) {

    /** The empty configuration of a joining server, which learns the real one from the leader. */
    public static final Members NONE = new Members(none(), none(), none());

    public Members {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        outgoing = Collections.unmodifiableSortedSet(new TreeSet<>(outgoing));
        learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
        joining = Collections.unmodifiableSortedSet(new TreeSet<>(joining));
        Check.that(
                !voters.isEmpty() || (outgoing.isEmpty() && learners.isEmpty()),
                "a configuration must have at least one voter");
        Check.that(
                Collections.disjoint(voters, learners),
                "a server must not be both a voter and a learner");
        Check.that(learners.containsAll(joining), "every joining server must be a learner");
    }

    /** Creates a configuration without joining learners or addresses. */
    public Members(
            SortedSet<ServerId> voters,
            SortedSet<ServerId> outgoing,
            SortedSet<ServerId> learners) {
        this(voters, outgoing, learners, none(), Bytes.EMPTY);
    }

    /** Returns a configuration of only these voters, without addresses. */
    public static Members of(ServerId... voters) {
        return new Members(new TreeSet<>(List.of(voters)), none(), none());
    }

    private static SortedSet<ServerId> none() {
        return Collections.emptySortedSet();
    }

    /** Returns whether this is a joint configuration. */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** Returns whether {@code server} is a voter or an outgoing voter. */
    public boolean isVoter(ServerId server) {
        return voters.contains(server) || outgoing.contains(server);
    }

    /**
     * Returns the value that a majority of the voters has, and also a majority of the outgoing ones
     * if this configuration is joint. A server without a value counts against every value.
     */
    public <T> Optional<T> majorityValue(Map<ServerId, T> values) {
        return values.values().stream()
                .filter(value -> isMajority(voters, values, value))
                .filter(value -> !isJoint() || isMajority(outgoing, values, value))
                .findFirst();
    }

    private static <T> boolean isMajority(
            SortedSet<ServerId> voters, Map<ServerId, T> values, T value) {
        long agreeing = voters.stream().filter(voter -> value.equals(values.get(voter))).count();
        return agreeing > voters.size() / 2;
    }

    /** Returns all servers that receive the log, ordered by id. */
    public SortedSet<ServerId> all() {
        TreeSet<ServerId> all = new TreeSet<>(voters);
        all.addAll(outgoing);
        all.addAll(learners);
        return all;
    }

    /**
     * Returns a copy with an added learner, which remains a learner until it is explicitly
     * promoted.
     */
    public Members withLearner(ServerId learner) {
        return new Members(voters, outgoing, with(learners, learner), joining, addresses);
    }

    /**
     * Returns a copy with an added learner, which the leader promotes as soon as it has caught up.
     */
    public Members withJoining(ServerId learner) {
        return new Members(
                voters, outgoing, with(learners, learner), with(joining, learner), addresses);
    }

    /** Returns a copy in which {@code server} is neither a voter nor a learner. */
    public Members without(ServerId server) {
        SortedSet<ServerId> remainingLearners = without(learners, server);
        SortedSet<ServerId> remainingJoining = without(joining, server);
        return new Members(
                without(voters, server), outgoing, remainingLearners, remainingJoining, addresses);
    }

    /** Returns a copy with the same servers and the given addresses. */
    public Members withAddresses(Bytes newAddresses) {
        return new Members(voters, outgoing, learners, joining, newAddresses);
    }

    /** Returns a copy in which {@code learner} is a voter. */
    public Members promote(ServerId learner) {
        SortedSet<ServerId> others = without(learners, learner);
        return new Members(
                with(voters, learner), outgoing, others, without(joining, learner), addresses);
    }

    private static SortedSet<ServerId> with(SortedSet<ServerId> set, ServerId server) {
        TreeSet<ServerId> more = new TreeSet<>(set);
        more.add(server);
        return more;
    }

    private static SortedSet<ServerId> without(SortedSet<ServerId> set, ServerId server) {
        TreeSet<ServerId> rest = new TreeSet<>(set);
        rest.remove(server);
        return rest;
    }
}
