package io.jangada.node.internal.protocol;

import io.jangada.raft.Input;

import org.jspecify.annotations.Nullable;

/**
 * Keeps a member from campaigning until it has applied what it knows to be committed. It only drops
 * and delays messages, as the network may, and never keeps the member from voting.
 */
public final class CampaignGate {
    /** Every other voter's election timer expires within two election timeouts. */
    private static final int HOLD_TIMEOUTS = 3;

    private final long timeoutNanos;
    private boolean campaigning;
    private long campaignStartNanos;
    private Input.@Nullable Receive timeoutNow;
    private long timeoutNowNanos;

    public CampaignGate(long electionTimeoutNanos) {
        this.timeoutNanos = electionTimeoutNanos;
    }

    public void onLeaderKnown() {
        campaigning = false;
    }

    /**
     * Returns whether a pre-vote may be sent; the core repeats it every heartbeat interval. The
     * hold ends, because this member may be the only one whose log can win.
     */
    public boolean admitPreVote(long now, boolean caughtUp) {
        if (!campaigning) {
            campaigning = true;
            campaignStartNanos = now;
        }
        return caughtUp || now - campaignStartNanos >= HOLD_TIMEOUTS * timeoutNanos;
    }

    /** A leader that is removed, or of an older release, picks its successor by the log alone. */
    public void holdTimeoutNow(Input.Receive received, long now) {
        timeoutNow = received;
        timeoutNowNanos = now;
    }

    public boolean holdsTimeoutNow() {
        return timeoutNow != null;
    }

    /** Returns the held message once the member has caught up, unless it is too old by then. */
    public Input.@Nullable Receive releaseTimeoutNow(long now, boolean caughtUp) {
        Input.Receive held = now - timeoutNowNanos < timeoutNanos / 2 ? timeoutNow : null;
        timeoutNow = caughtUp ? null : held;
        return caughtUp ? held : null;
    }
}
