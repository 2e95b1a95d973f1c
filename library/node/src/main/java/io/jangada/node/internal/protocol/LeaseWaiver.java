package io.jangada.node.internal.protocol;

/**
 * Tells followers that this leader derives no lease from their heartbeat responses, so that they
 * may replace it early; see {@link LeaderFailureDetector}.
 *
 * <p>The member waives its lease until it is first asked for a lease read, and again whenever it
 * goes quiet or its timers change their pace.
 */
final class LeaseWaiver {
    private enum State {
        /** Heartbeats carry the waiver. */
        WAIVING,
        /** Heartbeats no longer carry it, but the core's lease may stem from one that did. */
        REVOKED,
        /** Any lease of the core stems from heartbeats without the waiver. */
        LEASE_USABLE
    }

    private State state = State.WAIVING;

    /** The ticket of the read that revoked the waiver. Later reads have higher tickets. */
    private long revokingTicket;

    boolean isWaiving() {
        return state == State.WAIVING;
    }

    /** Called before the core is given a read that asks for a lease. */
    void onLeaseRead(long ticket) {
        if (state == State.WAIVING) {
            state = State.REVOKED;
            revokingTicket = ticket;
        }
    }

    /**
     * A read is confirmed by a round that started after it arrived, and the core counts its lease
     * from the newest confirmed round.
     */
    void onReadConfirmed(long ticket) {
        if (state == State.REVOKED && ticket >= revokingTicket) {
            state = State.LEASE_USABLE;
            revokingTicket = 0;
        }
    }

    /** The core's clock is about to stop or be slow, so its lease would not end in time. */
    void giveUpLease() {
        state = State.WAIVING;
        revokingTicket = 0;
    }

    boolean isLeaseUsable() {
        return state == State.LEASE_USABLE;
    }
}
