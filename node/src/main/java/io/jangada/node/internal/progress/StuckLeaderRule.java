package io.jangada.node.internal.progress;

import io.jangada.raft.ServerId;

import java.util.List;
import java.util.TreeMap;

/**
 * Names the voters that may replace a leader whose state machine is stuck: those that have been
 * past its obstacle for two election timeouts. An entry that is slow on every member therefore
 * moves no leadership, although some member always finishes it first.
 */
public final class StuckLeaderRule {
    private static final int AHEAD_TIMEOUTS = 2;

    private final FollowerReports reports;
    private final long timeoutNanos;
    private final TreeMap<ServerId, Long> aheadSinceNanos = new TreeMap<>();

    public StuckLeaderRule(FollowerReports reports, long electionTimeoutNanos) {
        this.reports = reports;
        this.timeoutNanos = electionTimeoutNanos;
    }

    /**
     * Called at every tick. Returns the successors; none if the leader should stay.
     *
     * @param voters the other voters that respond; empty unless this member leads
     */
    public List<ServerId> update(
            long now,
            ApplyMonitor own,
            long appliedIndex,
            long commitIndex,
            List<ServerId> voters) {
        if (!own.isBehind()) {
            aheadSinceNanos.clear();
            return List.of();
        }
        // A leader that is stuck in a query or a snapshot may have applied everything.
        long obstacle = Math.min(appliedIndex + 1, commitIndex);
        List<ServerId> ahead =
                voters.stream().filter(id -> reports.hasApplied(id, obstacle)).toList();
        aheadSinceNanos.keySet().retainAll(ahead);
        ahead.forEach(id -> aheadSinceNanos.putIfAbsent(id, now));
        if (!own.isStuck()) {
            return List.of();
        }
        if (ahead.isEmpty()) {
            // An older release may be stuck too, but it never hands the leadership on for that.
            return voters.stream().filter(reports::isUnsupported).toList();
        }
        long leadNanos = AHEAD_TIMEOUTS * timeoutNanos;
        return ahead.stream()
                .filter(id -> now - aheadSinceNanos.getOrDefault(id, now) >= leadNanos)
                .toList();
    }
}
