package io.jangada.node.internal.protocol;

import io.jangada.raft.ServerId;

import java.util.List;
import java.util.TreeMap;

/**
 * Names the voters that may replace a leader whose state machine is stuck: those that have been
 * past its obstacle for two election timeouts. An entry that is slow on every member therefore
 * moves no leadership, although some member always finishes it first.
 */
final class StuckLeaderRule {
    private static final int AHEAD_TIMEOUTS = 2;

    private final TreeMap<ServerId, Long> aheadSinceNanos = new TreeMap<>();

    /**
     * Called at every tick. Returns the successors; none if the leader should stay.
     *
     * @param voters the other voters that respond; empty unless this member leads
     */
    List<ServerId> update(ProtocolState state, boolean stuck, List<ServerId> voters) {
        if (!state.facts.applyBehind()) {
            aheadSinceNanos.clear();
            return List.of();
        }
        // A leader that is stuck in a query or a snapshot may have applied everything.
        long obstacle = Math.min(state.facts.appliedIndex() + 1, state.raft.status().commitIndex());
        long now = state.now();
        List<ServerId> ahead =
                voters.stream().filter(id -> state.reports.hasApplied(id, obstacle)).toList();
        aheadSinceNanos.keySet().retainAll(ahead);
        ahead.forEach(id -> aheadSinceNanos.putIfAbsent(id, now));
        if (!stuck) {
            return List.of();
        }
        long leadNanos = AHEAD_TIMEOUTS * state.timeoutNanos;
        return ahead.stream()
                .filter(id -> now - aheadSinceNanos.getOrDefault(id, now) >= leadNanos)
                .toList();
    }
}
