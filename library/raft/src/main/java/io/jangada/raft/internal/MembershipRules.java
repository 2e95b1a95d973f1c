package io.jangada.raft.internal;

import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.RoleState.Leader;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * The leader's rules for membership changes (Raft thesis §4).
 *
 * <p>A configuration is a log entry, and takes effect on each server as soon as that server appends
 * it. Only one change runs at a time, and none starts before the leader has committed an entry of
 * its own term. Adding or removing one voter takes one entry. A larger change goes through a joint
 * configuration, which the leader leaves once it is committed. A server becomes a voter only after
 * it has caught up as a learner.
 */
record MembershipRules(RaftState state, ReplicationRules replication) {
    private static final int SERVERS_MAX = 64;
    private static final int ADDRESSES_BYTES_MAX = 1 << 16;

    void onChangeMembers(long ticket, Members expected, Members next) {
        Refusal refusal = Refusal.NOT_LEADER;
        if (state.role instanceof Leader leader) {
            refusal = checkChange(leader, expected, next);
            if (refusal == null) {
                if (!Collections.disjoint(expected.joining(), next.voters())) {
                    state.probes.hit("learner-promoted");
                }
                leader.pendingChange = new Leader.PendingChange(ticket, next);
                replication.appendConfiguration(leader, stepToward(state.members, next));
            }
        }
        if (refusal != null) {
            state.emit(new Output.Refuse(ticket, refusal));
        }
    }

    /** Returns why the change cannot start now, or null if it can. */
    private @Nullable Refusal checkChange(Leader leader, Members expected, Members next) {
        if (state.transfer != null) {
            return Refusal.TRANSFERRING;
        }
        if (!isConfigurationCommitted()) {
            return Refusal.CHANGE_UNDER_WAY;
        }
        if (!expected.equals(state.members)) {
            return Refusal.CONFIGURATION_CHANGED;
        }
        if (next.isJoint()
                || next.voters().isEmpty()
                || next.all().size() > SERVERS_MAX
                || next.addresses().size() > ADDRESSES_BYTES_MAX) {
            return Refusal.BAD_CONFIGURATION;
        }
        for (ServerId voter : next.voters()) {
            if (!state.members.isVoter(voter) && !isCaughtUp(leader, voter)) {
                return Refusal.NOT_CAUGHT_UP;
            }
        }
        return null;
    }

    /** Whether both the current configuration and an entry of this leader's term are committed. */
    private boolean isConfigurationCommitted() {
        return state.log.configurationIndex() <= state.commitIndex && state.hasCommittedInTerm();
    }

    private boolean isCaughtUp(Leader leader, ServerId learner) {
        int position = state.quorum.positionOf(learner);
        return position >= 0 && leader.peers[position].isCaughtUp(state.timers);
    }

    /**
     * Runs after each step of a leader. Once the configuration is committed, it leaves a joint
     * configuration, completes the pending change, steps down if removed, or promotes a joining
     * learner.
     */
    void advance(Leader leader) {
        if (!isConfigurationCommitted()) {
            return;
        }
        if (state.members.isJoint()) {
            state.probes.hit("joint-configuration-left");
            replication.appendConfiguration(leader, leaveJoint(state.members));
            return;
        }
        if (leader.pendingChange != null) {
            state.emit(new Output.ChangeEnded(leader.pendingChange.ticket(), true));
            leader.pendingChange = null;
        }
        if (!state.members.isVoter(state.self)) {
            stepDown(leader);
        } else if (!state.driverPromotes
                && !state.members.joining().isEmpty()
                && state.transfer == null) {
            promoteCaughtUpLearner(leader);
        }
    }

    /**
     * Steps down a leader that is no longer a voter, and tells the most up-to-date voter to
     * campaign at once.
     */
    private void stepDown(Leader leader) {
        state.probes.hit("non-voting-leader-steps-down");
        ServerId successor =
                Collections.max(
                        state.members.voters(),
                        Comparator.comparingLong(voter ->
                                leader.peers[state.quorum.positionOf(voter)].matchIndex()));
        state.send(successor, new Message.TimeoutNow(state.currentTerm()));
        state.becomeFollower(null);
    }

    private void promoteCaughtUpLearner(Leader leader) {
        for (ServerId learner : state.members.joining()) {
            if (isCaughtUp(leader, learner)) {
                state.probes.hit("learner-promoted");
                replication.appendConfiguration(leader, state.members.promote(learner));
                return;
            }
        }
    }

    /**
     * Returns the configuration to append in order to reach {@code next}. If at most one voter is
     * added or removed, every old majority overlaps every new one, so that is {@code next} itself
     * (Raft thesis §4.1). Otherwise it is the joint configuration of both (Raft thesis §4.3).
     */
    static Members stepToward(Members current, Members next) {
        long changes =
                current.voters().stream().filter(server -> !next.voters().contains(server)).count()
                        + next.voters().stream()
                                .filter(server -> !current.voters().contains(server))
                                .count();
        return changes <= 1
                ? next
                : new Members(
                        next.voters(),
                        current.voters(),
                        next.learners(),
                        next.joining(),
                        next.addresses());
    }

    /** Returns the configuration that follows a joint one. */
    static Members leaveJoint(Members joint) {
        return new Members(
                joint.voters(),
                new TreeSet<>(),
                joint.learners(),
                joint.joining(),
                joint.addresses());
    }
}
