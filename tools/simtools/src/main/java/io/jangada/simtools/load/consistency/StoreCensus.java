package io.jangada.simtools.load.consistency;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which members have had which store at one log index. A member that applies the entry again, after
 * a crash or a rebuild, may belong to several groups.
 */
final class StoreCensus {
    /** The members that have had one and the same store. */
    record Group(StoreContents contents, Set<ServerId> members) {
        private int countAmong(Set<ServerId> voters) {
            return (int) voters.stream().filter(members::contains).count();
        }

        private boolean outnumbersRest(Set<ServerId> voters) {
            return 2 * countAmong(voters) > voters.size();
        }

        boolean isMajority(Members configuration) {
            return outnumbersRest(configuration.voters())
                    && (!configuration.isJoint() || outnumbersRest(configuration.outgoing()));
        }

        boolean isHalf(Members configuration) {
            return 2 * countAmong(configuration.voters()) == configuration.voters().size();
        }
    }

    private final List<Group> groups = new ArrayList<>();

    /** Adds {@code member} to the group with these contents, and returns that group. */
    Group add(ServerId member, StoreContents contents) {
        for (Group group : groups) {
            if (group.contents.equals(contents)) {
                group.members.add(member);
                return group;
            }
        }
        groups.add(new Group(contents, new TreeSet<>(List.of(member))));
        return groups.getLast();
    }

    int distinctStores() {
        return groups.size();
    }

    @Nullable Group majority(Members configuration) {
        return groups.stream()
                .filter(group -> group.isMajority(configuration))
                .findFirst()
                .orElse(null);
    }

    /** Whether a majority of the voters has had one store that differs from that of {@code own}. */
    boolean isOutvoted(Group own, Members configuration) {
        return groups.stream()
                .anyMatch(group -> !group.equals(own) && group.isMajority(configuration));
    }

    /** Whether a voter other than {@code self} has had a store that differs from {@code own}. */
    boolean isContradicted(ServerId self, Group own, Members configuration) {
        return groups.stream()
                .filter(group -> !group.equals(own))
                .flatMap(group -> group.members.stream())
                .anyMatch(member -> !member.equals(self) && configuration.isVoter(member));
    }

    @Override
    public String toString() {
        return groups.stream().map(Group::members).toList().toString();
    }
}
