package io.jangada.embedded.internal.group;

import io.jangada.embedded.HostStatus;
import io.jangada.embedded.Membership;
import io.jangada.embedded.RaftStatus;
import io.jangada.embedded.internal.member.RunningMember;
import io.jangada.node.Readiness;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Judges a group by what one of its replicas knows, without a message. */
final class ReplicaHealth {
    private ReplicaHealth() {}

    /** A learner keeps the name of a leader that is gone, so the connection counts too. */
    static boolean hasLeader(RunningMember<?> replica) {
        RunningMember<?> member = replica;
        ServerId leader = replica.node().status().leader();
        return leader != null && member.stopReason() == null && isConnected(member, leader);
    }

    /**
     * A peer accepts a connection only while its replica runs on a directory that is not refused.
     */
    static boolean isConnected(RunningMember<?> member, ServerId peer) {
        return peer.equals(member.self())
                || (!member.transport().isUnreachable(peer)
                        && !member.bootGuard().refusedPeers().contains(peer));
    }

    static String describeLeaderless(RunningMember<?> replica) {
        String shortage = findShortage(replica);
        return "it has no leader" + (shortage == null ? "" : "; " + shortage);
    }

    /**
     * Names the places in the group that have no working voter, or returns null. A move fills one
     * {@linkplain MovePlan slot} twice for a while, which is no shortage.
     */
    static @Nullable String findShortage(RunningMember<?> replica) {
        RunningMember<?> member = replica;
        Members members = replica.node().members();
        Set<Long> slots = new HashSet<>();
        Set<Long> working = new HashSet<>();
        SortedMap<ServerId, String> troubles = new TreeMap<>();
        for (ServerId id : members.all()) {
            if (members.isVoter(id) || members.joining().contains(id)) {
                slots.add(MovePlan.slotOf(id));
                String trouble = findTrouble(member, members, id);
                if (trouble == null) {
                    working.add(MovePlan.slotOf(id));
                } else {
                    troubles.put(id, trouble);
                }
            }
        }
        if (working.size() == slots.size()) {
            return null;
        }
        Map<Long, String> addresses = new Membership(members).addresses();
        return "%d of %d replicas work: %s"
                .formatted(
                        working.size(),
                        slots.size(),
                        troubles.entrySet().stream()
                                .map(each ->
                                        "the one on "
                                                + addresses.get(each.getKey().value())
                                                + " "
                                                + each.getValue())
                                .collect(Collectors.joining(", and ")));
    }

    private static @Nullable String findTrouble(
            RunningMember<?> member, Members members, ServerId id) {
        if (!isConnected(member, id)) {
            return "is down, lost or unreachable";
        }
        if (!members.isVoter(id)) {
            return "is catching up";
        }
        if (id.equals(member.self())) {
            Readiness readiness = member.node().readiness();
            return readiness.isReady() ? null : "is not ready (" + readiness.reason() + ")";
        }
        return null;
    }

    /** Returns the state of all replicas of a host. */
    static HostStatus ofHost(HostedReplicas<?> replicas, boolean draining, boolean open) {
        SortedSet<Long> groups = replicas.groups();
        SortedMap<Long, String> failed = replicas.failedGroups();
        SortedMap<Long, String> leaderless = new TreeMap<>();
        SortedMap<Long, String> degraded = new TreeMap<>();
        int leaders = 0;
        boolean ready = open && failed.isEmpty();
        for (long group : groups) {
            RunningMember<?> replica = replicas.nodes().get(group);
            if (replica == null || failed.containsKey(group) || replica.isRemoved()) {
                continue;
            }
            if (!hasLeader(replica)) {
                leaderless.put(group, describeLeaderless(replica));
                ready = false;
                continue;
            }
            RaftStatus status = replica.facade().status();
            ready &= status.isReady();
            leaders += status.isLeader() ? 1 : 0;
            String shortage = findShortage(replica);
            if (shortage != null) {
                degraded.put(group, shortage);
            }
        }
        return new HostStatus(
                groups.size(), leaders, ready, draining, failed, leaderless, degraded);
    }
}
