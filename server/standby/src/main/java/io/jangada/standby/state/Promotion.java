package io.jangada.standby.state;

/**
 * How a standby was promoted, and what its old source has done since. That source's last known
 * revision is in the {@link SourceMark}.
 *
 * @param lastRevision the last revision that came from the source
 * @param firstRevision the revision to which the promotion has jumped; 0 after a planned promotion
 *     below cluster version 4
 * @param timeMillis when it happened, since 1970; 0 below cluster version 4
 */
public record Promotion(
        long lastRevision,
        long firstRevision,
        boolean isForced,
        long timeMillis,
        OldSource oldSource)
        implements StandbyState.Part {
    public static final Promotion NONE = ofVersion3(0, 0);

    /**
     * What is known of the old source, besides its revision. The position of a constant is stored.
     */
    public enum OldSource {
        NOTHING_NEW,
        HAS_OTHER_USERS,
        /** It has become a standby of this cluster. */
        FOLLOWS,
        /** A restored or a new etcd has taken its place. It needs cluster version 5. */
        REPLACED
    }

    /** At cluster version 3, only a forced promotion has raised the revision. */
    static Promotion ofVersion3(long lastRevision, long bumpedRevision) {
        return new Promotion(
                lastRevision, bumpedRevision, bumpedRevision != 0, 0, OldSource.NOTHING_NEW);
    }

    Promotion with(OldSource news) {
        return new Promotion(lastRevision, firstRevision, isForced, timeMillis, news);
    }
}
