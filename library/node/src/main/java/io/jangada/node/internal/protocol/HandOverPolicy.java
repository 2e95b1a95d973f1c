package io.jangada.node.internal.protocol;

import io.jangada.node.internal.protocol.LeadershipTransfers.Motive;
import io.jangada.node.internal.protocol.placement.LeaderPreference;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.PeerStatus;
import io.jangada.raft.internal.Raft;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Decides when a leader transfers its leadership unasked: because it is unfit, or to a member with
 * a higher priority. Writes wait during a transfer, so both back off.
 */
final class HandOverPolicy {
    /** The shortest time between two automatic transfer attempts. */
    private static final long BACKOFF_MIN_NANOS = 10_000_000_000L;

    private static final long BACKOFF_MAX_NANOS = 320_000_000_000L;

    /** A backoff that only the member's next term as the leader replaces. */
    private static final long WHOLE_TERM_NANOS = Long.MAX_VALUE / 4;

    /** How far a preferred member may lag. Writes wait while the target catches up. */
    private static final long TARGET_LAG_ENTRIES_MAX = 1_000;

    /** A leader with a bad disk or without a quorum gives up within two election timeouts. */
    private static final int SETTLED_TIMEOUTS = 3;

    private final ProtocolState state;
    private final Raft raft;
    private final LeadershipTransfers transfers;
    private final ToIntFunction<ServerId> priority;
    private final StuckLeaderRule stuckLeader = new StuckLeaderRule();
    private long unfitBackoffNanos;

    /** The targets that this unfit leader has tried since the last backoff. */
    private final TreeSet<ServerId> triedTargets = new TreeSet<>();

    /** Whether the latest of those attempts has timed out. */
    private boolean declined;

    /** Failing exports show only while a member leads, so it remembers them during its backoff. */
    private boolean exportsFailed;

    private long priorityBackoffNanos = BACKOFF_MIN_NANOS;
    private boolean wasLeader;

    HandOverPolicy(ProtocolState state) {
        this.state = state;
        this.raft = state.raft;
        this.transfers = state.transfers;
        this.priority = state.settings.priority();
    }

    /** Called at each tick, with whether damage makes another member the better leader. */
    void review(ProtocolInput.FitnessReviewed own, boolean damaged) {
        state.reports.poll(raft.status().commitIndex());
        List<ServerId> voters = transfers.respondingVoters();
        List<ServerId> ahead = stuckLeader.update(state, own.applyStuck(), voters);
        boolean exportsFail = own.export() == ExportStatus.FAILING;
        boolean unfit = state.facts.diskFull() || damaged || exportsFail;
        transfers.update();
        exportsFailed =
                exportsFail || (exportsFailed && state.timers.isRunning(RuleTimer.UNFIT_BACKOFF));
        transferIfUnfit(
                unfit || own.diskBehind() ? voters : ahead,
                !unfit && !exportsFailed && !state.facts.diskSlow() && !state.facts.applyBehind());
        transferToHigherPriority(own.export());
    }

    /**
     * Transfers leadership away from a bad disk or a stuck state machine. The leader cannot know
     * whose disk is better. A target whose disk is also full declines, and the next one is tried.
     * When all were tried, or when leadership has come back, the leader backs off, twice as long
     * each time, until it is healthy. A member learns only by leading whether its exports fail, so
     * for those the next target is also tried when leadership has come back.
     *
     * @param successors the voters that may take over; empty if this member should stay
     */
    private void transferIfUnfit(List<ServerId> successors, boolean healthy) {
        if (healthy) {
            unfitBackoffNanos = 0;
        }
        if (successors.isEmpty() || transfers.isBusy()) {
            return;
        }
        boolean newRound =
                unfitBackoffNanos == 0 || !state.timers.isRunning(RuleTimer.UNFIT_BACKOFF);
        if (newRound) {
            triedTargets.clear();
        } else if (!declined && !exportsFailed) {
            return;
        }
        List<ServerId> untried =
                successors.stream().filter(id -> !triedTargets.contains(id)).toList();
        transfers.offer(transfers.byLog(untried), newRound ? Motive.UNFIT : Motive.STILL_UNFIT);
    }

    /**
     * Transfers leadership to a responsive, up-to-date voter with a higher priority. That voter may
     * be unable to win or to keep leadership, so the backoff doubles after each attempt, until such
     * a voter has kept it.
     */
    private void transferToHigherPriority(ExportStatus export) {
        Status status = raft.status();
        ServerId leader = status.leader();
        if (leader == null || !outranks(leader, status.self())) {
            state.timers.start(RuleTimer.PRIORITY_SETTLED, SETTLED_TIMEOUTS * state.timeoutNanos);
        } else if (!state.timers.isRunning(RuleTimer.PRIORITY_SETTLED)) {
            priorityBackoffNanos = BACKOFF_MIN_NANOS;
        }
        boolean isLeader = status.role() == Standing.LEADER;
        if (isLeader && !wasLeader) {
            state.timers.start(RuleTimer.PRIORITY_BACKOFF, priorityBackoffNanos);
        }
        wasLeader = isLeader;
        if (isLeader
                && !state.timers.isRunning(RuleTimer.PRIORITY_BACKOFF)
                && export != ExportStatus.RUNNING
                && !transfers.isBusy()) {
            transfers.offer(preferredVoters(status), Motive.PRIORITY);
        }
    }

    /** The time until a transfer to a higher priority is due; {@link Long#MAX_VALUE} if never. */
    long nanosUntilDue() {
        return preferredVoters(raft.status()).stream().allMatch(state.reports::isBehind)
                ? Long.MAX_VALUE
                : state.timers.remainingNanos(RuleTimer.PRIORITY_BACKOFF);
    }

    /** A transfer has found its target. The backoff counts from the offer. */
    void onStarted(Motive motive, ServerId to, long waitedNanos) {
        if (motive == Motive.PRIORITY) {
            priorityBackoffNanos = doubled(priorityBackoffNanos);
            state.timers.start(RuleTimer.PRIORITY_BACKOFF, priorityBackoffNanos - waitedNanos);
        } else if (motive != Motive.REQUESTED) {
            triedTargets.add(to);
            declined = false;
            if (motive == Motive.UNFIT) {
                unfitBackoffNanos = doubled(unfitBackoffNanos);
            }
            state.timers.start(RuleTimer.UNFIT_BACKOFF, unfitBackoffNanos - waitedNanos);
        }
    }

    /** A host's priorities only spread the load. Configured ones override the application. */
    void onAppointed() {
        if (priority instanceof LeaderPreference) {
            wasLeader = true;
            state.timers.start(RuleTimer.PRIORITY_BACKOFF, WHOLE_TERM_NANOS);
            transfers.withdrawPriorityOffer();
        }
    }

    void onTimedOut(Motive motive) {
        declined |= motive == Motive.UNFIT || motive == Motive.STILL_UNFIT;
    }

    private List<ServerId> preferredVoters(Status status) {
        return raft.peers().stream()
                .filter(PeerStatus::heard)
                .filter(peer -> peer.matchIndex() >= status.lastLogIndex() - TARGET_LAG_ENTRIES_MAX)
                .map(PeerStatus::peer)
                .filter(peer ->
                        raft.members().voters().contains(peer) && outranks(peer, status.self()))
                .sorted(Comparator.comparingInt(priority).reversed())
                .toList();
    }

    private boolean outranks(ServerId one, ServerId other) {
        return priority.applyAsInt(one) > priority.applyAsInt(other);
    }

    private static long doubled(long backoffNanos) {
        return Math.clamp(2 * backoffNanos, BACKOFF_MIN_NANOS, BACKOFF_MAX_NANOS);
    }
}
