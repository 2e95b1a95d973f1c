package io.jangada.node.internal.protocol;

import io.jangada.node.Reason;
import io.jangada.node.TransferOutcome;
import io.jangada.node.internal.protocol.FollowerReports.Barrier;
import io.jangada.node.internal.wire.ProgressMessage;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.PeerStatus;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Starts and tracks leadership transfers (Raft thesis §3.10). A transfer first waits, while writes
 * continue, until a candidate has applied what was committed at the request. Its tickets are
 * negative.
 */
final class LeadershipTransfers {
    /** Why the latest transfer began. */
    enum Motive {
        REQUESTED,
        /** The first attempt of an unfit leader since its backoff. */
        UNFIT,
        STILL_UNFIT,
        PRIORITY
    }

    private final ProtocolState state;
    private final Raft raft;
    private final FollowerReports reports;

    /** The possible targets, the most preferred first. Empty unless a transfer waits. */
    private List<ServerId> candidates = List.of();

    private Barrier barrier = Barrier.NONE;
    private Motive motive = Motive.REQUESTED;
    private long requestId;
    private long lastTicket;

    /** Whether the core is carrying out the transfer with the last ticket. */
    private boolean running;

    LeadershipTransfers(ProtocolState state) {
        this.state = state;
        this.raft = state.raft;
        this.reports = state.reports;
    }

    /**
     * Begins a requested transfer, in place of any offer that still waits. Without a target, it
     * prefers the responsive voter with the longest log. A request that names the leader itself is
     * refused, and ends the balancing of its host for this term.
     */
    void request(long id, @Nullable ServerId to) {
        if (state.isLeader() && raft.status().self().equals(to)) {
            state.handOvers.onAppointed();
        }
        List<ServerId> targets = byLog(to == null ? respondingVoters() : List.of(to));
        Refusal why = check(targets);
        if (why == null) {
            requestId = id;
            await(targets, Motive.REQUESTED);
        } else {
            state.emit(new ProtocolOutput.TransferAnswered(id, new TransferOutcome.Refused(why)));
        }
    }

    private @Nullable Refusal check(List<ServerId> targets) {
        if (!state.isLeader()) {
            return Refusal.NOT_LEADER;
        }
        if (running || (isBusy() && motive == Motive.REQUESTED)) {
            return Refusal.TRANSFERRING;
        }
        return targets.isEmpty() ? Refusal.BAD_TRANSFEREE : null;
    }

    /** Begins a transfer that lapses unnoticed if all of {@code targets} are behind. */
    void offer(List<ServerId> targets, Motive why) {
        if (!targets.stream().allMatch(reports::isBehind)) {
            await(targets, why);
        }
    }

    private void await(List<ServerId> targets, Motive why) {
        candidates = targets;
        motive = why;
        barrier = reports.raiseBarrier(raft.status().commitIndex());
        update();
    }

    /**
     * Starts or fails the waiting transfer if its wait is over. Called at each tick and response.
     */
    void update() {
        long waitedNanos = state.now() - barrier.startNanos();
        ServerId to = chooseTarget(waitedNanos < state.settings.core().heartbeat());
        if (to != null) {
            candidates = List.of();
            running = true;
            state.handOvers.onStarted(motive, to, waitedNanos);
            state.step(new Input.Transfer(--lastTicket, to));
        } else if (!candidates.isEmpty() && (!state.isLeader() || reports.isExpired(barrier))) {
            finish(failure());
        }
    }

    /** A candidate keeps those after it waiting for at most a heartbeat interval. */
    private @Nullable ServerId chooseTarget(boolean early) {
        for (ServerId candidate : candidates) {
            if (motive != Motive.REQUESTED
                    && !state.facts.diskFull()
                    && reports.isEquallySlow(candidate)) {
                continue;
            }
            if (motive == Motive.REQUESTED && isUnable(candidate) && hasAbleCandidate(early)) {
                continue;
            }
            if (reports.hasPassed(candidate, barrier)) {
                return candidate;
            }
            if (early && !reports.isBehind(candidate)) {
                return null;
            }
        }
        return null;
    }

    /** A member with a full disk declines, and a repeated request would choose it again. */
    private boolean isUnable(ServerId candidate) {
        return reports.activity(candidate) == ProgressMessage.Activity.UNABLE;
    }

    private boolean hasAbleCandidate(boolean early) {
        return candidates.stream()
                .anyMatch(
                        other -> !isUnable(other) && (early || reports.hasPassed(other, barrier)));
    }

    private TransferOutcome failure() {
        if (!state.isLeader()) {
            return new TransferOutcome.Refused(Refusal.NOT_LEADER);
        }
        return candidates.stream().anyMatch(id -> reports.hasResponded(id, barrier))
                ? new TransferOutcome.Refused(Refusal.NOT_CAUGHT_UP)
                : new TransferOutcome.Failed(Reason.TIMED_OUT);
    }

    /** Withdraws an offer to a higher priority that still waits. */
    void withdrawPriorityOffer() {
        if (motive == Motive.PRIORITY) {
            candidates = List.of();
        }
    }

    boolean isBusy() {
        return running || !candidates.isEmpty();
    }

    /** The peers that could take over; none unless this member leads. */
    List<ServerId> respondingVoters() {
        List<ServerId> voters = new ArrayList<>();
        for (PeerStatus peer : raft.peers()) {
            if (peer.heard() && raft.members().voters().contains(peer.peer())) {
                voters.add(peer.peer());
            }
        }
        return voters;
    }

    /** The other voters among {@code ids}, by descending length of their logs and then priority. */
    List<ServerId> byLog(List<ServerId> ids) {
        return raft.peers().stream()
                .sorted(
                        Comparator.comparingLong(PeerStatus::matchIndex)
                                .thenComparingInt(
                                        peer -> state.settings.priority().applyAsInt(peer.peer()))
                                .reversed())
                .map(PeerStatus::peer)
                .filter(id -> ids.contains(id) && raft.members().voters().contains(id))
                .toList();
    }

    void onRejected(long ticket, Refusal why) {
        if (running && ticket == lastTicket) {
            finish(new TransferOutcome.Refused(why));
        }
    }

    void onEnded(long ticket, @Nullable ServerId successor) {
        if (running && ticket == lastTicket) {
            if (successor == null) {
                state.handOvers.onTimedOut(motive);
            }
            finish(
                    successor == null
                            ? new TransferOutcome.Failed(Reason.TIMED_OUT)
                            : new TransferOutcome.Transferred(successor));
        }
    }

    private void finish(TransferOutcome outcome) {
        candidates = List.of();
        running = false;
        if (motive == Motive.REQUESTED) {
            state.emit(new ProtocolOutput.TransferAnswered(requestId, outcome));
        }
    }
}
