package io.jangada.node.internal.membership;

import io.jangada.node.internal.progress.FollowerReports;
import io.jangada.node.internal.progress.FollowerReports.Barrier;
import io.jangada.raft.Input;
import io.jangada.raft.Members;
import io.jangada.raft.PeerStatus;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Holds a membership change at the leader until its new voters have applied the log as it was at
 * the request. A learner whose state machine fails would otherwise count towards the quorum when it
 * stops. The limit on changes in progress also bounds those that are held.
 */
public final class PromotionGate {
    private record HeldChange(
            Input.ChangeMembers change, List<ServerId> promoted, Barrier barrier) {}

    private final Raft raft;
    private final FollowerReports reports;
    private final Consumer<Input.ChangeMembers> admit;
    private final LongConsumer refuse;
    private final List<HeldChange> held = new ArrayList<>();

    /**
     * @param admit passes a change to the core, which may still refuse it
     * @param refuse is given the ticket of a change whose learner is behind
     */
    public PromotionGate(
            Raft raft,
            FollowerReports reports,
            Consumer<Input.ChangeMembers> admit,
            LongConsumer refuse) {
        this.raft = raft;
        this.reports = reports;
        this.admit = admit;
        this.refuse = refuse;
    }

    public void submit(Input.ChangeMembers change, long now) {
        List<ServerId> promoted =
                change.next().voters().stream()
                        .filter(voter -> !change.expected().isVoter(voter))
                        .toList();
        if (promoted.isEmpty() || !promoted.stream().allMatch(this::hasLog)) {
            admit.accept(change); // The core refuses a learner that lacks the log.
            return;
        }
        // A new leader's commit index may be far too low.
        Barrier barrier = reports.raiseBarrier(raft.status().lastLogIndex(), now, raft.peers());
        held.add(new HeldChange(change, promoted, barrier));
        update(now);
    }

    private boolean hasLog(ServerId learner) {
        return raft.peers().stream()
                .filter(PeerStatus::caughtUp)
                .anyMatch(peer -> peer.peer().equals(learner));
    }

    /** Admits or refuses the changes whose wait is over. Called at each tick and each response. */
    public void update(long now) {
        for (HeldChange each : List.copyOf(held)) {
            boolean deposed = raft.peers().isEmpty();
            boolean passed =
                    each.promoted().stream().allMatch(id -> reports.hasPassed(id, each.barrier()));
            if (passed || deposed) {
                held.remove(each);
                admit.accept(each.change());
            } else if (reports.isExpired(each.barrier(), now)) {
                held.remove(each);
                refuse.accept(each.change().ticket());
            }
        }
    }

    /** The configuration that promotes a joining learner, or null if none is worth an attempt. */
    public @Nullable Members nextPromotion() {
        Members members = raft.members();
        for (ServerId learner : members.joining()) {
            if (!members.isJoint()
                    && hasLog(learner)
                    && !reports.isBehind(learner)
                    && held.stream().noneMatch(each -> each.promoted().contains(learner))) {
                return members.promote(learner);
            }
        }
        return null;
    }
}
