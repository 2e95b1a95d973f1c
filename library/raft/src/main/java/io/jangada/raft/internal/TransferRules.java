package io.jangada.raft.internal;

import io.jangada.raft.Message;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.RaftState.PendingTransfer;
import io.jangada.raft.internal.RoleState.Leader;

/**
 * The rules of leadership transfer (Raft thesis §3.10).
 *
 * <p>The leader rejects proposals, waits until its whole log is durable at the target, and then
 * tells the target to campaign. The transfer succeeds when another leader is known. After one
 * election timeout it is abandoned and the leader resumes.
 */
final class TransferRules {
    private final RaftState state;

    TransferRules(RaftState state) {
        this.state = state;
    }

    void onTransfer(long ticket, ServerId target) {
        if (!(state.role instanceof Leader leader)) {
            state.emit(new Output.Refuse(ticket, Refusal.NOT_LEADER));
        } else if (state.transfer != null) {
            state.emit(new Output.Refuse(ticket, Refusal.TRANSFERRING));
        } else if (target.equals(state.self) || !state.members.voters().contains(target)) {
            state.emit(new Output.Refuse(ticket, Refusal.BAD_TRANSFEREE));
        } else {
            state.transfer = new PendingTransfer(ticket, target);
            state.timers.restartElection();
            if (leader.peers[state.quorum.positionOf(target)].matchIndex()
                    < state.log.lastIndex()) {
                state.probes.hit("transfer-to-lagging-follower");
            }
            sendTimeoutNowIfReady(leader, state.quorum.positionOf(target));
        }
    }

    /**
     * Sends TimeoutNow if the server at {@code position} is the target and has the whole log.
     * Called when the target acknowledges entries, and on each heartbeat in case the message was
     * lost.
     */
    void sendTimeoutNowIfReady(Leader leader, int position) {
        PendingTransfer transfer = state.transfer;
        if (transfer != null
                && state.quorum.serverAt(position).equals(transfer.target())
                && leader.peers[position].matchIndex() == state.log.lastIndex()) {
            leader.reads.disableLease();
            state.send(transfer.target(), new Message.TimeoutNow(state.currentTerm()));
        }
    }

    void retry(Leader leader) {
        PendingTransfer transfer = state.transfer;
        if (transfer != null) {
            sendTimeoutNowIfReady(leader, state.quorum.positionOf(transfer.target()));
        }
    }

    /**
     * Ends the transfer in progress, if any. {@code done} is true if another leader is known and
     * false on timeout.
     */
    void finish(boolean done) {
        PendingTransfer transfer = state.transfer;
        if (transfer != null) {
            state.transfer = null;
            state.probes.hit(done ? "transfer-done" : "transfer-aborted");
            state.emit(new Output.TransferEnded(transfer.ticket(), done));
        }
    }
}
