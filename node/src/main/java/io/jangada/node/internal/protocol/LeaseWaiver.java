package io.jangada.node.internal.protocol;

import io.jangada.raft.Message;

/**
 * Tells followers that this leader derives no lease from their heartbeat responses, so that they
 * may replace it early; see {@link LeaderFailureDetector}. Owned by the driver.
 *
 * <p>The waiver is a high bit in a heartbeat's round number. Followers of every release repeat the
 * number unchanged, and the bit is removed before the core sees the response. The member waives its
 * lease until it is first asked for a lease read, and never again while it runs.
 */
public final class LeaseWaiver {
    /** At a million rounds a second, a term would reach this number after a thousand years. */
    private static final long WAIVED = 1L << 55;

    private enum State {
        /** Heartbeats carry the waiver. */
        WAIVING,
        /** Heartbeats no longer carry it, but the core's lease may stem from one that did. */
        REVOKED,
        /** Any lease of the core stems from heartbeats without the waiver. */
        LEASE_USABLE
    }

    private State state;

    /** The ticket of the read that revoked the waiver. Later reads have higher tickets. */
    private long revokingTicket;

    public LeaseWaiver(boolean enabled) {
        state = enabled ? State.WAIVING : State.LEASE_USABLE;
    }

    static boolean isWaived(Message.Heartbeat heartbeat) {
        return (heartbeat.round() & WAIVED) != 0;
    }

    /** Returns the message to send in place of one from the core. */
    public Message addTo(Message message) {
        return state == State.WAIVING && message instanceof Message.Heartbeat heartbeat
                ? new Message.Heartbeat(
                        heartbeat.term(),
                        heartbeat.matchIndex(),
                        heartbeat.leaderCommit(),
                        heartbeat.round() | WAIVED)
                : message;
    }

    /** Returns the message that the core should see in place of a received one. */
    public static Message removeFrom(Message message) {
        return message instanceof Message.HeartbeatReply reply && (reply.round() & WAIVED) != 0
                ? new Message.HeartbeatReply(
                        reply.term(), reply.round() & ~WAIVED, reply.matchIndex())
                : message;
    }

    /** Called before the core is given a read that asks for a lease. */
    public void onLeaseRead(long ticket) {
        if (state == State.WAIVING) {
            state = State.REVOKED;
            revokingTicket = ticket;
        }
    }

    /**
     * A read is confirmed by a round that started after it arrived, and the core counts its lease
     * from the newest confirmed round.
     */
    public void onReadConfirmed(long ticket) {
        if (state == State.REVOKED && ticket >= revokingTicket) {
            state = State.LEASE_USABLE;
        }
    }

    public boolean isLeaseUsable() {
        return state == State.LEASE_USABLE;
    }
}
