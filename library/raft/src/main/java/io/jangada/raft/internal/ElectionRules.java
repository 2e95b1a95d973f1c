package io.jangada.raft.internal;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.RoleState.Candidate;
import io.jangada.raft.internal.RoleState.Follower;
import io.jangada.raft.internal.RoleState.Leader;

/**
 * The rules of leader election: pre-votes, votes, and the election that a leadership transfer
 * starts (Raft thesis §3.4, §3.6.1, §3.10, §9.6).
 */
final class ElectionRules {
    private final RaftState state;

    ElectionRules(RaftState state) {
        this.state = state;
    }

    /**
     * A learner, or a server whose log has suspect entries, must not win and so does not campaign.
     */
    private boolean mayCampaign() {
        return state.log.mayBeElected(state.self, state.commitIndex)
                && !state.log.hasSuspectEntries();
    }

    /**
     * Starts a pre-vote. No server changes its term or vote unless a quorum grants the pre-vote.
     */
    void onElectionTimeout() {
        state.heardFromLeader = false;
        state.timers.restartElection();
        if (!mayCampaign()) {
            state.probes.hit("election-timeout-while-ineligible");
            state.becomeFollower(null);
            return;
        }
        if (state.position < 0) {
            state.probes.hit("campaign-by-non-voter");
        }
        Candidate candidate = new Candidate(true, false, state.quorum.serverCount());
        state.switchRole(candidate);
        requestVotes(candidate);
        if (recordVote(state.self, true)) {
            campaign(false);
        }
    }

    /** Records a granted vote or pre-vote, and returns whether a quorum has now granted it. */
    private boolean recordVote(ServerId voter, boolean preVote) {
        int position = state.quorum.positionOf(voter);
        if (!(state.role instanceof Candidate candidate)
                || candidate.preVote != preVote
                || position < 0) {
            return false;
        }
        candidate.granted[position] = true;
        return state.quorum.isSatisfied(i -> candidate.granted[i]);
    }

    /**
     * Starts a real election. The candidate's own vote counts, and the vote requests are sent, only
     * once the new term and the vote are durable.
     */
    void campaign(boolean transfer) {
        state.timers.restartElection();
        state.startTermAndVoteForSelf();
        Candidate candidate = new Candidate(false, transfer, state.quorum.serverCount());
        state.switchRole(candidate);
        requestVotes(candidate);
    }

    /** Sends a vote or pre-vote request to every voter that has not granted it yet. */
    void requestVotes(Candidate candidate) {
        long index = state.log.lastIndex();
        long term = state.log.lastTerm();
        Message message =
                candidate.preVote
                        ? new Message.PreVote(state.currentTerm() + 1, index, term)
                        : new Message.RequestVote(
                                state.currentTerm(), index, term, candidate.transfer);
        for (int i = 0; i < state.quorum.serverCount(); i++) {
            ServerId peer = state.quorum.serverAt(i);
            if (i != state.position && !candidate.granted[i] && state.members.isVoter(peer)) {
                state.send(peer, message);
            }
        }
    }

    /**
     * Tells the sender whether it would get this server's vote. Granting a pre-vote changes no
     * state, not even a timer.
     *
     * <p>With up to three voters, a sender that is rejected only because its log is behind cannot
     * win once the leader is gone, so this server campaigns without waiting for its own timeout.
     * With more voters the sender may still win, and several servers may have rejected it. If they
     * all campaigned at once they would split the vote.
     */
    void onPreVote(ServerId from, Message.PreVote message) {
        boolean voteAvailable = !hasLiveLeader() && canVoteFor(from, message.term());
        boolean granted =
                voteAvailable && isUpToDate(message.lastLogIndex(), message.lastLogTerm());
        boolean smallCluster = state.members.voters().size() <= 3;
        if (voteAvailable && !granted && smallCluster && state.role instanceof Follower) {
            state.probes.hit("pre-vote-refused-stale-log");
            state.timers.expireElectionEarly();
        }
        long term = granted ? message.term() : state.currentTerm();
        state.send(from, new Message.PreVoteReply(term, granted));
    }

    /** Whether this server's vote in {@code term} is still available to {@code candidate}. */
    private boolean canVoteFor(ServerId candidate, long term) {
        return term > state.currentTerm()
                || (term == state.currentTerm()
                        && (state.votedFor() == null || candidate.equals(state.votedFor())));
    }

    void onPreVoteReply(ServerId from, Message.PreVoteReply message) {
        long next = state.currentTerm() + 1;
        if (message.granted() && message.term() == next && recordVote(from, true)) {
            campaign(false);
        } else if (!message.granted() && message.term() >= next) {
            state.adoptTerm(message.term());
        }
    }

    /**
     * While a leader is alive, rejects the vote and ignores the candidate's term, so that a server
     * returning from a partition cannot depose the leader (Raft thesis §4.2.3).
     */
    void onRequestVote(ServerId from, Message.RequestVote message) {
        boolean sticky = hasLiveLeader() && !message.transfer();
        if (message.term() < state.currentTerm() || sticky) {
            if (sticky) {
                state.probes.hit("vote-refused-leader-alive");
            }
            state.send(from, new Message.RequestVoteReply(state.currentTerm(), false));
            return;
        }
        if (message.term() > state.currentTerm()) {
            if (state.role instanceof Leader) {
                state.probes.hit("leader-deposed-by-transfer");
            }
            state.adoptTerm(message.term());
        }
        boolean granted =
                canVoteFor(from, message.term())
                        && isUpToDate(message.lastLogIndex(), message.lastLogTerm());
        if (granted) {
            state.voteFor(from);
            state.timers.restartElection();
        } else {
            state.probes.hit("vote-refused");
        }
        state.send(from, new Message.RequestVoteReply(state.currentTerm(), granted));
    }

    /** Whether this server is the leader or has heard from one recently (leader stickiness). */
    private boolean hasLiveLeader() {
        return state.heardFromLeader || state.role instanceof Leader;
    }

    /**
     * Whether a candidate's log is at least as up to date as this server's, comparing the last term
     * and then the last index (Raft thesis §3.6.1). A log with suspect entries cannot be compared,
     * so the answer is then no.
     */
    private boolean isUpToDate(long lastLogIndex, long lastLogTerm) {
        if (state.log.hasSuspectEntries()) {
            state.probes.hit("vote-refused-suspect-log");
            return false;
        }
        return lastLogTerm > state.log.lastTerm()
                || (lastLogTerm == state.log.lastTerm() && lastLogIndex >= state.log.lastIndex());
    }

    /** Returns whether the election is won. */
    boolean onRequestVoteReply(ServerId from, Message.RequestVoteReply message) {
        return message.granted() && recordVote(from, false);
    }

    /** Returns whether the candidate's own vote, now durable, completes a quorum. */
    boolean onOwnVotePersisted() {
        return state.isHardStateDurable() && recordVote(state.self, false);
    }

    /**
     * Campaigns for a leadership transfer. It skips the pre-vote, because the leader itself has
     * asked to be replaced.
     */
    void onTimeoutNow() {
        if (state.role instanceof Follower && mayCampaign()) {
            state.probes.hit("campaign-by-transfer");
            campaign(true);
        }
    }
}
