package io.jangada.node.internal.leadership;

import io.jangada.node.Config;
import io.jangada.node.TransferOutcome;
import io.jangada.raft.PeerStatus;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Decides when a leader transfers its leadership unasked: because it is unfit, or to a member with
 * a higher priority. Writes wait during a transfer, so both back off. Owned by the driver.
 */
public final class HandOverPolicy {
    /** The shortest time between two automatic transfer attempts. */
    private static final long BACKOFF_MIN_NANOS = 10_000_000_000L;

    private static final long BACKOFF_MAX_NANOS = 320_000_000_000L;

    /** How far a preferred member may lag. Writes wait while the target catches up. */
    private static final long TARGET_LAG_ENTRIES_MAX = 1_000;

    /** A leader with a bad disk or without a quorum gives up within two election timeouts. */
    private static final int SETTLED_TIMEOUTS = 3;

    private final Raft raft;
    private final LeadershipTransfers transfers;
    private final ToIntFunction<ServerId> priority;
    private final long settledNanos;
    private long unfitTransferAtNanos;
    private long unfitBackoffNanos;

    /** The targets that this unfit leader has tried since the last backoff. */
    private final TreeSet<ServerId> triedTargets = new TreeSet<>();

    /** The outcome of the latest of those attempts. */
    private CompletableFuture<TransferOutcome> unfitTransfer = new CompletableFuture<>();

    /** When this member became leader, or last tried to transfer to a higher priority. */
    private long priorityWaitStartNanos;

    private long priorityBackoffNanos = BACKOFF_MIN_NANOS;

    /** The last tick at which this member did not follow a leader with a higher priority. */
    private long unsettledAtNanos;

    private boolean wasLeader;

    public HandOverPolicy(Config config, Raft raft, LeadershipTransfers transfers) {
        this.raft = raft;
        this.transfers = transfers;
        this.priority = config.priority();
        this.settledNanos = SETTLED_TIMEOUTS * config.core().electionTimeoutMin();
    }

    /**
     * Transfers leadership away from a bad disk or a stuck state machine. The leader cannot know
     * whose disk is better. A target whose disk is also full declines, and the next one is tried.
     * When all were tried, or when leadership has come back, the leader backs off, twice as long
     * each time, until it is healthy.
     *
     * @param successors the voters that may take over; empty if this member should stay
     */
    public void transferIfUnfit(List<ServerId> successors, boolean healthy, long now) {
        if (healthy) {
            unfitBackoffNanos = 0;
        }
        if (successors.isEmpty() || transfers.isBusy()) {
            return;
        }
        boolean newRound =
                unfitBackoffNanos == 0 || now - unfitTransferAtNanos >= unfitBackoffNanos;
        if (newRound) {
            triedTargets.clear();
        } else if (!(unfitTransfer.getNow(null) instanceof TransferOutcome.Failed)) {
            return;
        }
        transfers.offer(
                transfers.byLog(
                        successors.stream().filter(Predicate.not(triedTargets::contains)).toList()),
                now,
                (to, outcome) -> {
                    triedTargets.add(to);
                    unfitTransfer = outcome;
                    unfitTransferAtNanos = now;
                    if (newRound) {
                        unfitBackoffNanos = doubled(unfitBackoffNanos);
                    }
                });
    }

    /**
     * Transfers leadership to a responsive, up-to-date voter with a higher priority. That voter may
     * be unable to win or to keep leadership, so the backoff doubles after each attempt, until such
     * a voter has kept it.
     */
    public void transferToHigherPriority(long now) {
        Status status = raft.status();
        ServerId leader = status.leader();
        if (leader == null || !outranks(leader, status.self())) {
            unsettledAtNanos = now;
        } else if (now - unsettledAtNanos >= settledNanos) {
            priorityBackoffNanos = BACKOFF_MIN_NANOS;
        }
        boolean isLeader = status.role() == Standing.LEADER;
        if (isLeader && !wasLeader) {
            priorityWaitStartNanos = now;
        }
        wasLeader = isLeader;
        if (isLeader
                && now - priorityWaitStartNanos >= priorityBackoffNanos
                && !transfers.isBusy()) {
            transfers.offer(
                    preferredVoters(status),
                    now,
                    (to, outcome) -> {
                        priorityBackoffNanos = doubled(priorityBackoffNanos);
                        priorityWaitStartNanos = now;
                    });
        }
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
