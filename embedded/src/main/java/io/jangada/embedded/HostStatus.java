package io.jangada.embedded;

import io.jangada.embedded.internal.HostSummary;

import java.util.Collections;
import java.util.SortedMap;

/**
 * One host's view of its groups, at one moment. A group is in at most one of the three maps, which
 * give the reason by group id. It is immutable.
 */
public final class HostStatus {
    private final HostSummary summary;

    HostStatus(HostSummary summary) {
        this.summary = summary;
    }

    /**
     * Returns whether every replica on this host is {@linkplain RaftStatus#isReady ready}. It suits
     * a readiness probe, because the loss of another host changes it only for an election.
     */
    public boolean isReady() {
        return summary.ready();
    }

    /** Returns whether this host is ready, and none of its groups is degraded. */
    public boolean isHealthy() {
        return isReady() && summary.degraded().isEmpty();
    }

    /** Returns whether a {@linkplain RaftHost#drain drain} is in effect. */
    public boolean isDraining() {
        return summary.draining();
    }

    /** Returns the number of replicas on this host, failed ones included. */
    public int groupCount() {
        return summary.groups();
    }

    /** Returns the number of groups that this host leads. */
    public int leaderCount() {
        return summary.leaders();
    }

    /** Returns the {@link RaftHost#failedGroups}. */
    public SortedMap<Long, String> failedGroups() {
        return Collections.unmodifiableSortedMap(summary.failed());
    }

    /** Returns the groups whose replica here runs, but reaches no leader. */
    public SortedMap<Long, String> leaderlessGroups() {
        return Collections.unmodifiableSortedMap(summary.leaderless());
    }

    /**
     * Returns the groups that have a leader, but fewer working voters than they should. A voter on
     * another host counts while it accepts this host's connections.
     */
    public SortedMap<Long, String> degradedGroups() {
        return Collections.unmodifiableSortedMap(summary.degraded());
    }

    @Override
    public String toString() {
        return "HostStatus[ready=%s, groups=%d, leaders=%d, failed=%d, leaderless=%d, degraded=%d%s]"
                .formatted(
                        isReady(),
                        groupCount(),
                        leaderCount(),
                        summary.failed().size(),
                        summary.leaderless().size(),
                        summary.degraded().size(),
                        isDraining() ? ", draining" : "");
    }
}
