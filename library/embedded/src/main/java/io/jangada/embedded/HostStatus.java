package io.jangada.embedded;

import java.util.Collections;
import java.util.SortedMap;

/**
 * One host's view of its groups, at one moment. A group is in at most one of the four maps, which
 * give the reason by group id. It is immutable.
 *
 * @param groupCount the number of replicas on this host, failed ones included
 * @param leaderCount the number of groups that this host leads
 * @param isReady whether this host has started, is not stalled, and has a {@linkplain
 *     RaftStatus#isReady ready} replica or no group. It suits a readiness probe, because a fault of
 *     one group leaves the host ready for the others
 * @param isDraining whether a {@linkplain RaftHost#drain drain} is in effect
 * @param isDiskFull whether this host rejects commands as {@link FailureReason#NO_SPACE}
 * @param reason why this host is not {@linkplain #isHealthy healthy}, in one line whose wording may
 *     change; empty if it is
 * @param failedGroups the {@link RaftHost#failedGroups}
 * @param missingGroups the groups that count on a voter here, of which this host knows nothing, as
 *     after the loss of its disk. Their other hosts tell it every two election timeouts
 * @param leaderlessGroups the groups whose replica here runs, but reaches no leader
 * @param degradedGroups the groups that have a leader, but whose replica here or a voter elsewhere
 *     cannot write: it is not connected, is not ready, or has a full disk
 */
public record HostStatus(
        int groupCount,
        int leaderCount,
        boolean isReady,
        boolean isDraining,
        boolean isDiskFull,
        String reason,
        SortedMap<Long, String> failedGroups,
        SortedMap<Long, String> missingGroups,
        SortedMap<Long, String> leaderlessGroups,
        SortedMap<Long, String> degradedGroups) {

    /** Makes the maps read-only. */
    public HostStatus {
        failedGroups = Collections.unmodifiableSortedMap(failedGroups);
        missingGroups = Collections.unmodifiableSortedMap(missingGroups);
        leaderlessGroups = Collections.unmodifiableSortedMap(leaderlessGroups);
        degradedGroups = Collections.unmodifiableSortedMap(degradedGroups);
    }

    /**
     * Returns whether a write to any group of this host would succeed here, and reach all voters:
     * the host is ready, its disk has room, and all four maps are empty.
     */
    public boolean isHealthy() {
        return reason.isEmpty();
    }

    @Override
    public String toString() {
        return "HostStatus[ready=%s, groups=%d, leaders=%d%s, %s]"
                .formatted(
                        isReady,
                        groupCount,
                        leaderCount,
                        isDraining ? ", draining" : "",
                        isHealthy() ? "healthy" : reason);
    }
}
