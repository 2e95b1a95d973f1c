package io.jangada.standby.state;

/**
 * All that a standby replicates besides its store and the pieces of a transfer.
 *
 * @param token the fencing token of the session that may change the store
 * @param source the source's endpoints, for messages
 * @param hasCopy whether the store holds the source's data yet
 * @param stopReason empty unless the standby has stopped following
 */
public record StandbyState(
        Phase phase,
        long token,
        String source,
        boolean hasCopy,
        SourceMark mark,
        AuthStamp auth,
        Transfer transfer,
        String stopReason,
        Promotion promotion) {
    /** The state of a cluster that has never been a standby. */
    public static final StandbyState NONE =
            new StandbyState(
                    Phase.NONE,
                    0,
                    "",
                    false,
                    SourceMark.NONE,
                    AuthStamp.NONE,
                    Transfer.NONE,
                    "",
                    Promotion.NONE);

    /** A cluster passes these in order, and may skip {@link #STOPPED}. */
    public enum Phase {
        NONE,
        FOLLOWING,
        STOPPED,
        PROMOTED
    }

    /**
     * The pieces that have arrived of a copy, or of revisions that exceed one command.
     *
     * @param id the log index of the first piece
     */
    public record Transfer(long id, int pieces, boolean isCopy) {
        public static final Transfer NONE = new Transfer(0, 0, false);
    }

    /**
     * @param lastRevision the last revision that came from the source
     * @param bumpedRevision the revision to which a forced promotion has jumped; otherwise 0
     */
    public record Promotion(long lastRevision, long bumpedRevision) {
        public static final Promotion NONE = new Promotion(0, 0);
    }

    /** Whether only the source may change the store. */
    public boolean isStandby() {
        return phase == Phase.FOLLOWING || phase == Phase.STOPPED;
    }

    StandbyState claimed(long newToken, String newSource) {
        Phase next = phase == Phase.NONE ? Phase.FOLLOWING : phase;
        return new StandbyState(
                next, newToken, newSource, hasCopy, mark, auth, transfer, stopReason, promotion);
    }

    StandbyState with(Transfer next) {
        return new StandbyState(
                phase, token, source, hasCopy, mark, auth, next, stopReason, promotion);
    }

    StandbyState with(SourceMark next) {
        return new StandbyState(
                phase, token, source, hasCopy, next, auth, transfer, stopReason, promotion);
    }

    StandbyState with(AuthStamp next) {
        return new StandbyState(
                phase, token, source, hasCopy, mark, next, transfer, stopReason, promotion);
    }

    StandbyState withCopy() {
        return new StandbyState(
                phase, token, source, true, mark, auth, transfer, stopReason, promotion);
    }

    StandbyState stopped(String reason) {
        return new StandbyState(
                Phase.STOPPED, token, source, hasCopy, mark, auth, transfer, reason, promotion);
    }

    StandbyState promoted(Promotion how) {
        return new StandbyState(
                Phase.PROMOTED, token, source, hasCopy, mark, auth, transfer, stopReason, how);
    }
}
