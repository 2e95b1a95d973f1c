package io.jangada.node.internal.leadership;

import io.jangada.node.Config;
import io.jangada.node.Reason;
import io.jangada.node.TransferOutcome;
import io.jangada.node.internal.progress.FollowerReports;
import io.jangada.node.internal.progress.FollowerReports.Barrier;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.raft.PeerStatus;
import io.jangada.raft.Raft;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Starts and tracks leadership transfers (Raft thesis §3.10). A transfer first waits, while writes
 * continue, until a candidate has applied what was committed at the request. Its tickets are
 * negative. Owned by the driver.
 */
public final class LeadershipTransfers {
    /** Starts a transfer in the Raft core. */
    public interface TransferStarter {
        void transfer(long ticket, ServerId to);
    }

    /** Is told when an offer has found its target. */
    interface OfferListener {
        void started(ServerId to, CompletableFuture<TransferOutcome> outcome);
    }

    /**
     * A transfer that has no target yet.
     *
     * @param candidates the most preferred first
     * @param offer null if a caller has requested the transfer
     */
    private record Waiting(
            List<ServerId> candidates,
            Barrier barrier,
            CompletableFuture<TransferOutcome> done,
            @Nullable OfferListener offer) {}

    private final Config config;
    private final Raft raft;
    private final FollowerReports reports;
    private final TransferStarter starter;
    private final TreeMap<Long, CompletableFuture<TransferOutcome>> inProgress = new TreeMap<>();
    private @Nullable Waiting waiting;
    private long lastTicket;

    public LeadershipTransfers(
            Config config, Raft raft, FollowerReports reports, TransferStarter starter) {
        this.config = config;
        this.raft = raft;
        this.reports = reports;
        this.starter = starter;
    }

    /**
     * Begins a requested transfer, in place of any offer that still waits. Without a target, it
     * prefers the responsive voter with the longest log.
     */
    public void request(DriverInbox.TransferRequested transfer, long now) {
        ServerId to = transfer.to();
        List<ServerId> candidates = byLog(to == null ? respondingVoters(raft) : List.of(to));
        Refusal why = check(candidates);
        if (why == null) {
            await(candidates, transfer.done(), null, now);
        } else {
            transfer.done().complete(new TransferOutcome.Refused(why));
        }
    }

    private @Nullable Refusal check(List<ServerId> candidates) {
        if (!isLeader()) {
            return Refusal.NOT_LEADER;
        }
        if (!inProgress.isEmpty() || (waiting != null && waiting.offer() == null)) {
            return Refusal.TRANSFERRING;
        }
        return candidates.isEmpty() ? Refusal.BAD_TRANSFEREE : null;
    }

    /** Begins a transfer that lapses unnoticed if all of {@code candidates} are behind. */
    void offer(List<ServerId> candidates, long now, OfferListener listener) {
        if (!candidates.stream().allMatch(reports::isBehind)) {
            await(candidates, new CompletableFuture<>(), listener, now);
        }
    }

    private void await(
            List<ServerId> candidates,
            CompletableFuture<TransferOutcome> done,
            @Nullable OfferListener offer,
            long now) {
        Barrier barrier = reports.raiseBarrier(raft.status().commitIndex(), now, raft.peers());
        waiting = new Waiting(candidates, barrier, done, offer);
        update(now);
    }

    /**
     * Starts or fails the waiting transfer if its wait is over. Called at each tick and response.
     */
    public void update(long now) {
        Waiting transfer = waiting;
        if (transfer == null) {
            return;
        }
        ServerId to = chooseTarget(transfer, now);
        if (to != null) {
            waiting = null;
            if (transfer.offer() != null) {
                transfer.offer().started(to, transfer.done());
            }
            inProgress.put(--lastTicket, transfer.done());
            starter.transfer(lastTicket, to);
        } else if (!isLeader() || reports.isExpired(transfer.barrier(), now)) {
            waiting = null;
            transfer.done().complete(failure(transfer));
        }
    }

    /** A candidate keeps those after it waiting for at most a heartbeat interval. */
    private @Nullable ServerId chooseTarget(Waiting transfer, long now) {
        boolean early = now - transfer.barrier().startNanos() < config.core().heartbeat();
        for (ServerId candidate : transfer.candidates()) {
            if (reports.hasPassed(candidate, transfer.barrier())) {
                return candidate;
            }
            if (early && !reports.isBehind(candidate)) {
                return null;
            }
        }
        return null;
    }

    private TransferOutcome failure(Waiting transfer) {
        if (!isLeader()) {
            return new TransferOutcome.Refused(Refusal.NOT_LEADER);
        }
        return transfer.candidates().stream()
                        .anyMatch(id -> reports.hasResponded(id, transfer.barrier()))
                ? new TransferOutcome.Refused(Refusal.NOT_CAUGHT_UP)
                : new TransferOutcome.Failed(Reason.TIMED_OUT);
    }

    boolean isBusy() {
        return waiting != null || !inProgress.isEmpty();
    }

    private boolean isLeader() {
        return raft.status().role() == Standing.LEADER;
    }

    /** The peers that could take over; none unless this member leads. */
    public static List<ServerId> respondingVoters(Raft raft) {
        return raft.peers().stream()
                .filter(PeerStatus::heard)
                .map(PeerStatus::peer)
                .filter(id -> raft.members().voters().contains(id))
                .toList();
    }

    /** The other voters among {@code ids}, by descending length of their logs and then priority. */
    List<ServerId> byLog(List<ServerId> ids) {
        return raft.peers().stream()
                .sorted(
                        Comparator.comparingLong(PeerStatus::matchIndex)
                                .thenComparingInt(peer -> config.priority().applyAsInt(peer.peer()))
                                .reversed())
                .map(PeerStatus::peer)
                .filter(id -> ids.contains(id) && raft.members().voters().contains(id))
                .toList();
    }

    public void onRejected(long ticket, Refusal why) {
        complete(ticket, new TransferOutcome.Refused(why));
    }

    /** Completes a transfer. {@code leader} is the new leader, or null if the transfer failed. */
    public void onEnded(long ticket, @Nullable ServerId leader) {
        complete(
                ticket,
                leader == null
                        ? new TransferOutcome.Failed(Reason.TIMED_OUT)
                        : new TransferOutcome.Transferred(leader));
    }

    private void complete(long ticket, TransferOutcome outcome) {
        CompletableFuture<TransferOutcome> transfer = inProgress.remove(ticket);
        if (transfer != null) {
            transfer.complete(outcome);
        }
    }

    public void failAll() {
        List<CompletableFuture<TransferOutcome>> rest = new ArrayList<>(inProgress.values());
        inProgress.clear();
        if (waiting != null) {
            rest.add(waiting.done());
            waiting = null;
        }
        rest.forEach(transfer -> transfer.complete(new TransferOutcome.Failed(Reason.STOPPED)));
    }
}
