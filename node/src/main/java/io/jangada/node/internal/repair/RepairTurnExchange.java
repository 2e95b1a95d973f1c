package io.jangada.node.internal.repair;

import io.jangada.node.internal.wire.RepairMessage.TurnRequest;
import io.jangada.node.internal.wire.RepairMessage.TurnResponse;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Asks the leader for this member's turn to replace its state, and grants turns while this member
 * leads. Turns only keep members serving; no data depends on them. Owned by the driver.
 */
final class RepairTurnExchange {
    /** Election timeouts for which a turn outlasts its holder's last request. */
    private static final int HOLD_TIMEOUTS = 3;

    /** A leader that ignores this many requests runs a release without turns. */
    private static final int UNANSWERED_MAX = 10;

    private final RepairPeers peers;
    private final RepairTurns turns;
    private final long timeoutNanos;

    private @Nullable ServerId asked;
    private long nextRequestNanos;
    private int unanswered;
    private boolean granted;

    RepairTurnExchange(RepairPeers peers, long electionTimeoutNanos) {
        this.peers = peers;
        this.timeoutNanos = electionTimeoutNanos;
        this.turns = new RepairTurns(HOLD_TIMEOUTS * electionTimeoutNanos);
    }

    /**
     * Requests or renews the turn.
     *
     * @param serving whether the member still serves. One that does not asks a new leader first,
     *     and so keeps its turn
     */
    void request(Status status, boolean serving, long now) {
        ServerId leader = status.leader();
        if (!Objects.equals(leader, asked)) {
            release();
            asked = leader;
            nextRequestNanos = serving ? now + timeoutNanos : now;
        }
        if (leader == null || now - nextRequestNanos < 0) {
            return;
        }
        nextRequestNanos = now + timeoutNanos / 2;
        if (leader.equals(status.self())) {
            granted = turns.tryGrant(leader, now);
        } else if (!peers.isIncapable(leader)) {
            unanswered = Math.min(UNANSWERED_MAX, unanswered + 1);
            peers.send(leader, new TurnRequest());
        }
    }

    /** Lets the turn expire. */
    void release() {
        asked = null;
        granted = false;
        unanswered = 0;
    }

    boolean hasTurn() {
        return granted || unanswered == UNANSWERED_MAX;
    }

    void onRequest(ServerId from, long now) {
        peers.send(from, new TurnResponse(turns.tryGrant(from, now)));
    }

    void onResponse(ServerId from, TurnResponse response) {
        if (from.equals(asked)) {
            unanswered = 0;
            granted = response.granted();
        }
    }
}
