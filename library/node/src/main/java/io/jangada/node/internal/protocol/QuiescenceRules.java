package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.PeerStatus;
import io.jangada.raft.internal.Raft;

import java.util.List;
import java.util.TreeSet;

/**
 * Decides when a member goes quiet and when it wakes (rules QU1 to QU5). The core's clock stands
 * still while the member is quiet, and is slowed on a busy host. No message is acknowledged: a
 * member that misses the request to go quiet wakes the others again; see {@link WakeCalls}.
 */
final class QuiescenceRules {
    private enum Phase {
        AWAKE,
        /** The leader has asked this follower to go quiet, and the next review decides. */
        ASKED,
        QUIET
    }

    private final ProtocolState state;
    private final Raft raft;
    private final boolean enabled;
    private final WakeCalls calls;

    /** The followers that have not responded since this leader's last heartbeat. */
    private final TreeSet<ServerId> awaited = new TreeSet<>();

    /** The members without a connection at the last review. */
    private List<ServerId> unreachable = List.of();

    private Phase phase = Phase.AWAKE;

    /** How far the core's clock was behind the real one at the last step. */
    private long skippedNanos;

    private int slowdown = 1;

    QuiescenceRules(ProtocolState state) {
        this.state = state;
        this.raft = state.raft;
        this.enabled = state.settings.quiesces();
        this.calls = new WakeCalls(state);
    }

    boolean isQuiet() {
        return phase == Phase.QUIET;
    }

    /** Whether the core's clock stands still or is slowed. */
    boolean isClockAltered() {
        return phase == Phase.QUIET || slowdown != 1;
    }

    /** Called at the start of a step, before the timers advance to {@code now}. */
    void advance(long now) {
        skippedNanos += isQuiet() ? state.timers.nanosUntil(now) : slowedNanos(now);
    }

    long coreTime(long now) {
        return now - skippedNanos - (slowdown == 1 || isQuiet() ? 0 : slowedNanos(now));
    }

    private long slowedNanos(long now) {
        long elapsed = state.timers.nanosUntil(now);
        return elapsed - elapsed / slowdown;
    }

    int slowdown() {
        return slowdown;
    }

    /** A lease would outlast the followers' promises on a slow clock. */
    void setSlowdown(int factor) {
        int previous = slowdown;
        slowdown = factor;
        state.waiver.giveUpLease();
        calls.onSlowdownChanged(previous);
    }

    /** The timers of a slowed member would take too long to have these effects. */
    private void onWakeCall(ServerId from, long term) {
        if (state.isLeader()) {
            // The follower's host may be less busy, and expect heartbeats sooner.
            // A heartbeat from before the follower's first call may have found no connection.
            boolean isFirst = calls.takeNewCaller(from);
            if (!isQuiet() && (isFirst || !awaited.contains(from))) {
                state.step(new Input.HeartbeatDue());
            }
        } else if (from.equals(raft.status().leader()) && term >= raft.status().currentTerm()) {
            state.failover.onConnectionClosed(from, raft.members()); // A leader sends no calls.
        }
    }

    /** Called before the other rules see an input. */
    void onInput(ProtocolInput input) {
        calls.onInput(input);
        if (isActivity(input)) {
            onActivity();
        }
    }

    private boolean isActivity(ProtocolInput input) {
        return switch (input) {
            case ProtocolInput.Core(var core, var payloads) ->
                    core instanceof Input.Propose
                            || core instanceof Input.Read
                            || core instanceof Input.ChangeMembers
                            || core instanceof Input.SnapshotReceived;
            // Each probe that cannot be sent to an unreachable follower is reported as lost.
            case ProtocolInput.ConnectionClosed(var peer) -> !unreachable.contains(peer);
            // The entries may be compacted. If not, their repair wakes the member.
            case ProtocolInput.DamageFound ignored -> false;
            default ->
                    input instanceof ProtocolInput.ConnectionAccepted
                            || input instanceof ProtocolInput.LeaseRead
                            || input instanceof ProtocolInput.RebaseWritten
                            || input instanceof ProtocolInput.Transfer
                            || input instanceof ProtocolInput.ChangeSubmitted
                            || input instanceof ProtocolInput.Repair;
        };
    }

    /** Called for each accepted message, before the other rules see it. */
    void onReceived(ServerId from, PeerMessage message) {
        calls.onReceived(message);
        if (message instanceof PeerMessage.Quiesce request) {
            onQuiesce(from, request);
            return;
        }
        if (message instanceof PeerMessage.Wake && slowdown > 1) {
            onWakeCall(from, message.term());
        }
        boolean response =
                message instanceof PeerMessage.Core core
                        && core.message() instanceof Message.HeartbeatReply;
        if (response) {
            awaited.remove(from);
        }
        // On an overloaded host, calls for late heartbeats must not keep the load up.
        boolean routine =
                response
                        || message instanceof PeerMessage.Progress
                        || (message instanceof PeerMessage.Wake && !isQuiet());
        if (!routine || !state.isLeader() || unreachable.contains(from)) {
            onActivity();
        }
    }

    private void onQuiesce(ServerId from, PeerMessage.Quiesce request) {
        Status status = raft.status();
        if (phase == Phase.AWAKE
                && from.equals(status.leader())
                && request.term() == status.currentTerm()
                && request.index() == status.lastLogIndex()) {
            phase = Phase.ASKED;
            calls.expectNoHeartbeat();
        }
    }

    void onHeartbeatSent(ServerId to) {
        if (enabled) {
            awaited.add(to);
        }
    }

    /** Called when the role, the term or the leader changes. */
    void onLeaderChanged() {
        if (enabled) {
            awaited.clear();
            onActivity();
        }
    }

    private void onActivity() {
        boolean wakes = isQuiet();
        phase = Phase.AWAKE;
        state.timers.start(RuleTimer.IDLE, state.timeoutNanos);
        if (wakes) {
            state.settings.probes().hit("quiet-member-wakes");
            if (state.isLeader()) {
                state.step(new Input.HeartbeatDue());
            }
        }
    }

    /** Whether a review is needed even between two ticks. */
    boolean awaitsReview() {
        return phase != Phase.AWAKE || (state.isLeader() && isIdleAndAnswered());
    }

    /** No heartbeat is then in flight that could overtake the request to go quiet. */
    private boolean isIdleAndAnswered() {
        return !state.timers.isRunning(RuleTimer.IDLE) && unreachable.containsAll(awaited);
    }

    void review(ProtocolInput.IdlenessReviewed review, boolean rulesBusy) {
        boolean idle = !review.busy() && !rulesBusy && isSettled();
        boolean connectionsChanged = !review.unreachable().equals(unreachable);
        List<ServerId> before = unreachable;
        unreachable = review.unreachable();
        for (ServerId peer : before) {
            if (!unreachable.contains(peer)) {
                onReachable(peer);
            }
        }
        if (!state.isLeader()) {
            reviewAsFollower(idle);
        } else if (!idle || connectionsChanged || (isQuiet() && !mayLeaderBeQuiet())) {
            onActivity();
        } else if (!isQuiet()) {
            awaited.retainAll(raft.members().all());
            if (isIdleAndAnswered() && mayLeaderBeQuiet()) {
                quiesceGroup();
            }
        }
    }

    /**
     * What was sent to {@code peer} before is lost. On a busy host, the timers would repeat it only
     * after seconds, in which the whole group stays awake.
     */
    private void onReachable(ServerId peer) {
        if (raft.status().leader() == null) {
            calls.send(peer);
        } else if (state.isLeader() && slowdown > 1 && !isQuiet() && awaited.contains(peer)) {
            state.step(new Input.HeartbeatDue());
        }
    }

    /** Whether this member is healthy, and has stored and applied its whole log. */
    private boolean isSettled() {
        Status status = raft.status();
        Facts facts = state.facts;
        return status.lastApplied() == status.lastLogIndex()
                && status.durableIndex() == status.lastLogIndex()
                && raft.durableTerm() == status.currentTerm()
                && !(facts.diskFull() || facts.diskSlow() || facts.applyBehind())
                && state.hasUsableState()
                && state.mayVote()
                && !state.transfers.isBusy();
    }

    private void reviewAsFollower(boolean idle) {
        ServerId leader = raft.status().leader();
        // Only a connection that is up can report the leader's death.
        boolean watchesLeader = leader != null && !unreachable.contains(leader);
        boolean mayBeQuiet = idle && watchesLeader && !state.failover.hasSuspect();
        if (phase == Phase.ASKED) {
            // What is left of the election timeout has to suffice for waking the leader.
            long leftNanos = raft.untilElection(coreTime(state.facts.now()));
            phase = mayBeQuiet && leftNanos >= state.timeoutNanos / 2 ? Phase.QUIET : Phase.AWAKE;
            state.settings.probes().hit(isQuiet() ? "follower-goes-quiet" : "follower-stays-awake");
        } else if (!mayBeQuiet) {
            onActivity();
        }
        if (!isQuiet()) {
            calls.sendIfDue();
        }
    }

    private boolean mayLeaderBeQuiet() {
        Members members = raft.members();
        long absentVoters = unreachable.stream().filter(members::isVoter).count();
        return !members.isJoint()
                && 2 * absentVoters < members.voters().size()
                && state.handOvers.nanosUntilDue() > 0
                && raft.peers().stream()
                        .allMatch(peer -> unreachable.contains(peer.peer()) || isCaughtUp(peer));
    }

    private boolean isCaughtUp(PeerStatus peer) {
        long lastIndex = raft.status().lastLogIndex();
        return peer.matchIndex() == lastIndex
                && !peer.probing()
                && state.reports.appliedIndex(peer.peer()) >= lastIndex;
    }

    private void quiesceGroup() {
        phase = Phase.QUIET;
        state.waiver.giveUpLease();
        state.settings.probes().hit("leader-goes-quiet");
        Status status = raft.status();
        PeerMessage request = new PeerMessage.Quiesce(status.currentTerm(), status.lastLogIndex());
        for (PeerStatus peer : raft.peers()) {
            if (unreachable.contains(peer.peer())) {
                state.settings.probes().hit("leader-goes-quiet-without-follower");
            } else {
                state.send(peer.peer(), request);
            }
        }
    }
}
