package io.jangada.node.internal.protocol;

import io.jangada.node.internal.protocol.FollowerReports.Barrier;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.PeerStatus;
import io.jangada.raft.internal.Raft;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds a membership change at the leader until its new voters have applied the log as it was at
 * the request. A learner whose state machine fails would otherwise count towards the quorum when it
 * stops. The limit on changes in progress also bounds those that are held.
 */
final class PromotionGate {
    private record HeldChange(Input.ChangeMembers change, Barrier barrier) {}

    private final ProtocolState state;
    private final Raft raft;
    private final FollowerReports reports;
    private List<HeldChange> held = new ArrayList<>();

    PromotionGate(ProtocolState state) {
        this.state = state;
        this.raft = state.raft;
        this.reports = state.reports;
    }

    void submit(Input.ChangeMembers change) {
        List<ServerId> promoted = promotedBy(change);
        if (promoted.isEmpty() || !promoted.stream().allMatch(this::hasLog)) {
            // The core refuses a learner that lacks the log.
            state.emit(new ProtocolOutput.ChangeReviewed(change, true));
            return;
        }
        // A new leader's commit index may be far too low.
        held.add(new HeldChange(change, reports.raiseBarrier(raft.status().lastLogIndex())));
        update();
    }

    private static List<ServerId> promotedBy(Input.ChangeMembers change) {
        return change.next().voters().stream()
                .filter(id -> !change.expected().isVoter(id))
                .toList();
    }

    private boolean hasLog(ServerId learner) {
        return raft.peers().stream()
                .filter(PeerStatus::caughtUp)
                .anyMatch(peer -> peer.peer().equals(learner));
    }

    boolean holdsChanges() {
        return !held.isEmpty();
    }

    /** Admits or refuses the changes whose wait is over. Called at each tick and each response. */
    void update() {
        for (HeldChange each : List.copyOf(held)) {
            boolean deposed = raft.peers().isEmpty();
            boolean passed =
                    promotedBy(each.change).stream()
                            .allMatch(id -> reports.hasPassed(id, each.barrier()));
            boolean admitted = passed || deposed;
            if (admitted || reports.isExpired(each.barrier())) {
                held.remove(each);
                state.emit(new ProtocolOutput.ChangeReviewed(each.change, admitted));
            }
        }
    }

    /** Asks for the promotion of the first joining learner that is worth an attempt. */
    void promoteNext() {
        Members members = raft.members();
        for (ServerId learner : members.joining()) {
            if (!members.isJoint()
                    && hasLog(learner)
                    && !reports.isBehind(learner)
                    && held.stream().noneMatch(each -> promotedBy(each.change).contains(learner))) {
                state.emit(new ProtocolOutput.Promote(members.promote(learner)));
                return;
            }
        }
    }
}
