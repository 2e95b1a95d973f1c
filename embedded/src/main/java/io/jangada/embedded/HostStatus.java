package io.jangada.embedded;

import java.util.Collections;
import java.util.SortedMap;

/**
 * One host's view of its groups, at one moment. A group is in at most one of the three maps, which
 * give the reason by group id. It is immutable.
 *
 * @param groupCount the number of replicas on this host, failed ones included
 * @param leaderCount the number of groups that this host leads
 * @param isReady whether every replica on this host is {@linkplain RaftStatus#isReady ready}. It
 *     suits a readiness probe, because the loss of another host changes it only for an election
 * @param isDraining whether a {@linkplain RaftHost#drain drain} is in effect
 * @param failedGroups the {@link RaftHost#failedGroups}
 * @param leaderlessGroups the groups whose replica here runs, but reaches no leader
 * @param degradedGroups the groups that have a leader, but fewer working voters than they should. A
 *     voter on another host counts while it accepts this host's connections
 */
public record HostStatus(
        int groupCount,
        int leaderCount,
        boolean isReady,
        boolean isDraining,
        SortedMap<Long, String> failedGroups,
        SortedMap<Long, String> leaderlessGroups,
        SortedMap<Long, String> degradedGroups) {
    /** Makes the maps read-only. */
    public HostStatus {
        failedGroups = Collections.unmodifiableSortedMap(failedGroups);
        leaderlessGroups = Collections.unmodifiableSortedMap(leaderlessGroups);
        degradedGroups = Collections.unmodifiableSortedMap(degradedGroups);
    }

    /** Returns whether this host is ready, and none of its groups is degraded. */
    public boolean isHealthy() {
        return isReady() && degradedGroups.isEmpty();
    }

    @Override
    public String toString() {
        return "HostStatus[ready=%s, groups=%d, leaders=%d, failed=%d, leaderless=%d, degraded=%d%s]"
                .formatted(
                        isReady(),
                        groupCount(),
                        leaderCount(),
                        failedGroups.size(),
                        leaderlessGroups.size(),
                        degradedGroups.size(),
                        isDraining() ? ", draining" : "");
    }
}
