package io.jangada.node.internal.protocol;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * Keeps a member from campaigning until it has applied what it knows to be committed. It only drops
 * and delays messages, as the network may, and never keeps the member from voting.
 */
final class CampaignGate {
    /** Every other voter's election timer expires within two election timeouts. */
    private static final int HOLD_TIMEOUTS = 3;

    private final long timeoutNanos;
    private final RuleTimers timers;

    /** The sender of the held TimeoutNow, or null. */
    private @Nullable ServerId heldFrom;

    private long heldTerm;

    CampaignGate(long electionTimeoutNanos, RuleTimers timers) {
        this.timeoutNanos = electionTimeoutNanos;
        this.timers = timers;
    }

    void onLeaderKnown() {
        timers.stop(RuleTimer.CAMPAIGN_HOLD);
    }

    /**
     * Returns whether a pre-vote may be sent; the core repeats it every heartbeat interval. The
     * hold ends, because this member may be the only one whose log can win.
     */
    boolean admitPreVote(boolean caughtUp) {
        boolean holdEnded =
                timers.checkLasted(RuleTimer.CAMPAIGN_HOLD, true, HOLD_TIMEOUTS * timeoutNanos);
        return caughtUp || holdEnded;
    }

    /** A leader that is removed picks its successor by the log alone. */
    void holdTimeoutNow(ServerId from, long term) {
        heldFrom = from;
        heldTerm = term;
        timers.start(RuleTimer.TIMEOUT_NOW_HOLD, timeoutNanos / 2);
    }

    boolean holdsTimeoutNow() {
        return heldFrom != null;
    }

    /** Emits the held message once the member has caught up, unless it is too old by then. */
    void releaseTimeoutNow(boolean caughtUp, Consumer<ProtocolOutput> emit) {
        if (heldFrom != null && timers.isRunning(RuleTimer.TIMEOUT_NOW_HOLD)) {
            if (!caughtUp) {
                return;
            }
            emit.accept(new ProtocolOutput.Redeliver(heldFrom, new Message.TimeoutNow(heldTerm)));
        }
        heldFrom = null;
        heldTerm = 0;
        timers.stop(RuleTimer.TIMEOUT_NOW_HOLD);
    }
}
