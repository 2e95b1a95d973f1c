package io.jangada.sim.internal.check;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Every cluster configuration that any member ever had in its log, and the quorum rules of a
 * configuration.
 */
final class ConfigurationHistory {
    /** The configurations by log index, and then by term. */
    private final TreeMap<Long, TreeMap<Long, Members>> all = new TreeMap<>();

    private final Members first;

    /**
     * @param first the initial configuration of the cluster
     */
    ConfigurationHistory(Members first) {
        this.first = first;
    }

    void put(long index, long term, Members members) {
        all.computeIfAbsent(index, ignored -> new TreeMap<>()).put(term, members);
    }

    /** Returns the latest configuration in {@code log} at or before {@code index}. */
    Members latestAt(DigestLog log, long index) {
        Members latest = all.isEmpty() ? null : configurationAt(log, latestIndexAt(log, index));
        return latest == null ? first : latest;
    }

    /**
     * Returns the index of the latest configuration in {@code log} at or before {@code index}, or 0
     * for the initial configuration.
     */
    long latestIndexAt(DigestLog log, long index) {
        for (long at : all.headMap(index, true).descendingKeySet()) {
            if (at <= log.last() && configurationAt(log, at) != null) {
                return at;
            }
        }
        return 0;
    }

    /** Whether a configuration in {@code log} lacks {@code server} and an earlier one has it. */
    boolean removes(DigestLog log, ServerId server) {
        boolean wasMember = first.all().contains(server);
        for (long at : all.headMap(log.last(), true).keySet()) {
            boolean isMember = latestAt(log, at).all().contains(server);
            if (wasMember && !isMember) {
                return true;
            }
            wasMember = isMember;
        }
        return false;
    }

    private @Nullable Members configurationAt(DigestLog log, long index) {
        Map<Long, Members> terms = all.get(index);
        return terms == null ? null : terms.get(log.term(index));
    }

    /**
     * Returns whether the servers that agree form a quorum: a majority of each half of a joint
     * configuration. This follows the Raft thesis and is independent of the core's code on purpose.
     */
    static boolean isQuorum(Members members, Predicate<ServerId> agrees) {
        return isMajority(members.voters(), agrees)
                && (members.outgoing().isEmpty() || isMajority(members.outgoing(), agrees));
    }

    private static boolean isMajority(Set<ServerId> voters, Predicate<ServerId> agrees) {
        return voters.stream().filter(agrees).count() >= voters.size() / 2 + 1;
    }

    /** Returns whether every quorum of one configuration intersects every quorum of the other. */
    static boolean quorumsIntersect(Members one, Members other) {
        List<ServerId> servers =
                Stream.of(one, other)
                        .flatMap(members -> members.all().stream())
                        .distinct()
                        .sorted()
                        .toList();
        for (int some = 0; some < 1 << servers.size(); some++) {
            int set = some;
            Predicate<ServerId> inside = server -> (set >> servers.indexOf(server) & 1) == 1;
            if (isQuorum(one, inside) && isQuorum(other, inside.negate())) {
                return false;
            }
        }
        return true;
    }
}
