package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wire.RepairMessage.TurnRequest;
import io.jangada.node.internal.wire.RepairMessage.TurnResponse;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Asks the leader for this member's turn to replace its state, and grants turns while this member
 * leads. Turns only keep members serving; no data depends on them.
 */
final class RepairTurns {
    /** Election timeouts for which a turn outlasts its holder's last request. */
    private static final int HOLD_TIMEOUTS = 3;

    private final ProtocolState state;

    /** The one member that this leader lets stop serving. */
    private @Nullable ServerId holder;

    private @Nullable ServerId asked;
    private boolean granted;

    RepairTurns(ProtocolState state) {
        this.state = state;
    }

    /**
     * Requests or renews the turn.
     *
     * @param serving whether the member still serves. One that does not asks a new leader first,
     *     and so keeps its turn
     */
    void request(boolean serving) {
        Status status = state.raft.status();
        ServerId leader = status.leader();
        if (!Objects.equals(leader, asked)) {
            release();
            asked = leader;
            state.timers.start(RuleTimer.TURN_REQUEST, serving ? state.timeoutNanos : 0);
        }
        if (leader == null || state.timers.isRunning(RuleTimer.TURN_REQUEST)) {
            return;
        }
        state.timers.start(RuleTimer.TURN_REQUEST, state.timeoutNanos / 2);
        if (leader.equals(status.self())) {
            granted = tryGrant(leader);
        } else {
            state.send(leader, new TurnRequest());
        }
    }

    /** Lets the turn expire. */
    void release() {
        asked = null;
        granted = false;
    }

    boolean hasTurn() {
        return granted;
    }

    void onRequest(ServerId from) {
        state.send(from, new TurnResponse(!dependsOnOwnRepair(from) && tryGrant(from)));
    }

    /**
     * A follower that is behind the compacted log needs its leader's snapshot, and a damaged leader
     * makes none. If that follower kept the turn, each would wait for the other.
     */
    private boolean dependsOnOwnRepair(ServerId follower) {
        long firstIndex = state.raft.status().firstLogIndex();
        return state.replacement.stage() != StateReplacement.Stage.INTACT
                && state.raft.peers().stream()
                        .anyMatch(peer ->
                                peer.peer().equals(follower) && peer.nextIndex() < firstIndex);
    }

    void onResponse(ServerId from, TurnResponse response) {
        if (from.equals(asked)) {
            granted = response.granted();
        }
    }

    /** Grants or renews the turn of {@code member}, unless another member has it. */
    private boolean tryGrant(ServerId member) {
        if (!member.equals(holder) && state.timers.isRunning(RuleTimer.TURN_HOLD)) {
            return false;
        }
        holder = member;
        state.timers.start(RuleTimer.TURN_HOLD, HOLD_TIMEOUTS * state.timeoutNanos);
        return true;
    }
}
