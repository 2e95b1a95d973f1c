package io.jangada.raft.internal;

import io.jangada.raft.Message;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.ReadIndexQueue.Requester;
import io.jangada.raft.internal.RoleState.Follower;
import io.jangada.raft.internal.RoleState.Leader;

/**
 * The rules for linearizable reads without a log entry: ReadIndex and leader leases (Raft thesis
 * §6.4).
 */
final class ReadRules {
    private final RaftState state;

    ReadRules(RaftState state) {
        this.state = state;
    }

    void onRead(long ticket, boolean lease) {
        switch (state.role) {
            case Leader leader -> {
                if (lease && leader.reads.tryUseLease(state.timers)) {
                    state.probes.hit("read-by-lease");
                    state.emit(new Output.ReadReady(ticket, state.commitIndex));
                } else if (!enqueue(leader, new Requester(null, ticket))) {
                    state.emit(new Output.Refuse(ticket, Refusal.BUSY));
                }
            }
            case Follower follower -> onFollowerRead(follower, ticket);
            case RoleState.Candidate ignored ->
                    state.emit(new Output.Refuse(ticket, Refusal.NO_LEADER));
        }
    }

    private void onFollowerRead(Follower follower, long ticket) {
        ServerId leader = follower.leader();
        if (leader == null) {
            state.emit(new Output.Refuse(ticket, Refusal.NO_LEADER));
        } else if (follower.reads.count() >= state.settings.readsMax()) {
            state.emit(new Output.Refuse(ticket, Refusal.BUSY));
        } else {
            follower.reads.add(ticket);
            requestReadIndex(leader, follower);
        }
    }

    private void requestReadIndex(ServerId leader, Follower follower) {
        if (follower.reads.shouldSendRequest()) {
            long token = state.takeReadToken();
            follower.reads.startRequest(token);
            state.send(leader, new Message.ReadIndex(state.currentTerm(), token));
        }
    }

    /**
     * Resends the ReadIndex requests that have waited a whole heartbeat interval, since the request
     * or its response may be lost.
     */
    void retryOverdue(Follower follower) {
        ServerId leader = follower.leader();
        if (leader != null) {
            for (long token : follower.reads.pollOverdueTokens(state.nextReadToken())) {
                state.probes.hit("read-index-request-repeated");
                state.send(leader, new Message.ReadIndex(state.currentTerm(), token));
            }
        }
    }

    void onReadIndexReply(Follower follower, Message.ReadIndexReply message) {
        for (long ticket : follower.reads.completeRequest(message.token())) {
            state.emit(new Output.ReadReady(ticket, message.readIndex()));
        }
        ServerId leader = follower.leader();
        if (leader != null) {
            requestReadIndex(leader, follower);
        }
    }

    /**
     * Answers or queues a follower's ReadIndex request. If the queue is full the request is
     * dropped, and the follower retries.
     */
    void onReadIndex(ServerId from, Leader leader, Message.ReadIndex message) {
        Requester requester = new Requester(from, message.token());
        if (state.hasCommittedInTerm() && formsQuorumWith(from)) {
            state.probes.hit("read-confirmed-by-requester");
            serve(requester, state.commitIndex);
        } else if (!enqueue(leader, requester)) {
            state.probes.hit("read-index-request-dropped");
        }
    }

    /**
     * Whether this leader and {@code follower} are a quorum. A request of the current term is sent
     * after all of its reads arrived, so it proves what a heartbeat response would: that the sender
     * had voted in no later term by then.
     */
    private boolean formsQuorumWith(ServerId follower) {
        int position = state.quorum.positionOf(follower);
        return state.quorum.isSatisfied(i -> i == state.position || i == position);
    }

    /** Queues a read at the leader, and returns false if the queue is full. */
    private boolean enqueue(Leader leader, Requester requester) {
        if (leader.reads.count() >= state.settings.readsMax()) {
            return false;
        }
        if (state.hasCommittedInTerm()) {
            leader.reads.add(requester, state.commitIndex);
            advance(leader);
        } else {
            state.probes.hit("read-before-the-first-commit");
            leader.reads.deferUntilFirstCommit(requester);
        }
        return true;
    }

    void onCommit(Leader leader) {
        if (state.hasCommittedInTerm()) {
            leader.reads.releaseDeferred(state.commitIndex);
            advance(leader);
        }
    }

    /**
     * Serves the reads that a quorum has confirmed, and starts a heartbeat round if reads are
     * waiting for one.
     */
    void advance(Leader leader) {
        serveConfirmed(leader);
        while (leader.reads.shouldStartRound()) {
            leader.reads.startRound(state.timers.nowNanos());
            ReplicationRules.broadcastHeartbeat(state, leader);
            serveConfirmed(leader);
        }
    }

    private void serveConfirmed(Leader leader) {
        long newest = leader.reads.newestRound();
        long round =
                state.quorum.quorumValue(
                        i -> i == state.position ? newest : leader.peers[i].ackedRound());
        for (ReadIndexQueue.PendingRead read : leader.reads.confirm(round)) {
            serve(read.requester(), read.readIndex());
        }
    }

    private void serve(Requester requester, long readIndex) {
        ServerId from = requester.server();
        if (from == null) {
            state.emit(new Output.ReadReady(requester.id(), readIndex));
        } else {
            state.send(
                    from,
                    new Message.ReadIndexReply(state.currentTerm(), requester.id(), readIndex));
        }
    }
}
