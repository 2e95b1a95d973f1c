package io.jangada.node;

/**
 * The reason why a request failed. Check {@link #mayHaveBeenApplied} before retrying a proposal.
 */
public enum Reason {
    /**
     * The member is overloaded: a limit on pending requests is reached. For a snapshot, the state
     * machine may also have thrown. The request had no effect; retry after a pause.
     */
    BUSY,
    /**
     * This member has lagged behind the leader for an election timeout. The request had no effect;
     * retry on another member at once.
     */
    BEHIND,
    /**
     * The request could not be passed to a leader, usually because none was known until it timed
     * out. It had no effect.
     */
    NO_LEADER,
    /**
     * The outcome is unknown. The request was sent to a leader but did not complete in time, or
     * this member restored a snapshot that may contain it. A command may have been applied, or may
     * still be applied.
     */
    TIMED_OUT,
    /** This member's disk is full. The request had no effect. */
    NO_SPACE,
    /** The command is larger than {@link Config#commandBytesMax()}. The request had no effect. */
    TOO_LARGE,
    /**
     * This member was closed or has failed. The outcome is unknown: the other members may still
     * apply a command that it had already sent or appended.
     */
    STOPPED;

    /**
     * Returns whether a proposal or membership change that failed for this reason may have taken
     * effect, or may still take effect. This is true for {@link #TIMED_OUT} and {@link #STOPPED}.
     *
     * <p>If it is true, a retry may apply the command twice. If it is false, no member ever applies
     * the failed proposal, and a retry is safe.
     */
    public boolean mayHaveBeenApplied() {
        return switch (this) {
            case TIMED_OUT, STOPPED -> true;
            case BUSY, BEHIND, NO_LEADER, NO_SPACE, TOO_LARGE -> false;
        };
    }
}
