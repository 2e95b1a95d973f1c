package io.jangada.standby.state;

/**
 * The most that the standby knows of its source. No number but the time can fall while the source
 * keeps its history.
 *
 * @param logSurplus a lower bound of the source's log index minus its revision. Each revision takes
 *     a log entry, and a restore begins a new log
 * @param syncedMillis the standby has every revision that the source had at this time, in
 *     milliseconds since 1970; 0 if no such time is known
 */
public record SourceMark(
        long clusterId, long revision, long term, long logSurplus, long syncedMillis)
        implements StandbyState.Part {
    public static final SourceMark NONE = new SourceMark(0, 0, 0, Long.MIN_VALUE, 0);

    /** The mark of a source of which only this is known. */
    public static SourceMark of(long clusterId, long revision) {
        return new SourceMark(clusterId, revision, NONE.term, NONE.logSurplus, NONE.syncedMillis);
    }

    SourceMark withRevision(long next) {
        return new SourceMark(clusterId, next, term, logSurplus, syncedMillis);
    }

    public SourceMark withSyncedMillis(long millis) {
        return new SourceMark(clusterId, revision, term, logSurplus, millis);
    }
}
