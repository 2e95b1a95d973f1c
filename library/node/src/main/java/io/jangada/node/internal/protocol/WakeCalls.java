package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import java.util.TreeSet;

/**
 * Makes a member that is awake and gets no heartbeats wake its leader, or all its peers if it knows
 * no leader. Pre-votes would not do: a learner or a damaged member sends none.
 */
final class WakeCalls {
    private static final int CALLERS_MAX = 16;

    private final ProtocolState state;

    /** The peers that have connected since the last heartbeat. A new member knows no others. */
    private final TreeSet<ServerId> callers = new TreeSet<>();

    WakeCalls(ProtocolState state) {
        this.state = state;
    }

    void onInput(ProtocolInput input) {
        if (input instanceof ProtocolInput.ConnectionAccepted(var peer)) {
            if (callers.size() == CALLERS_MAX) {
                callers.removeFirst();
            }
            callers.add(peer);
        }
    }

    void onReceived(PeerMessage message) {
        if (message instanceof PeerMessage.Heartbeat
                && message.term() >= state.raft.status().currentTerm()) {
            callers.clear();
            postpone(state.timeoutNanos / 2);
        }
    }

    private void postpone(long coreNanos) {
        state.timers.start(RuleTimer.WAKE_CALL, coreNanos * state.quiescence.slowdown());
    }

    /** The next call keeps its place before the election timeout, which is on the core's clock. */
    void onSlowdownChanged(int previous) {
        postpone(state.timers.remainingNanos(RuleTimer.WAKE_CALL) / previous);
    }

    /** The leader has gone quiet, so the next call need not wait. */
    void expectNoHeartbeat() {
        state.timers.expire(RuleTimer.WAKE_CALL);
    }

    /**
     * Returns true once for each connection of {@code peer}. For the leader, which calls no one.
     */
    boolean takeNewCaller(ServerId peer) {
        return callers.remove(peer);
    }

    void send(ServerId to) {
        state.send(to, new PeerMessage.Wake(state.raft.durableTerm()));
    }

    /** Called at each tick of a member that is awake and does not lead. */
    void sendIfDue() {
        if (state.timers.isRunning(RuleTimer.WAKE_CALL)) {
            return;
        }
        Status status = state.raft.status();
        ServerId leader = status.leader();

        if (leader != null) {
            postpone(state.settings.core().heartbeat());
            send(leader);
            return;
        }
        postpone(state.timeoutNanos / 2);
        TreeSet<ServerId> peers = new TreeSet<>(callers);
        peers.addAll(state.raft.members().all());
        peers.remove(status.self());
        peers.forEach(this::send);
    }
}
