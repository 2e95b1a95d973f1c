package io.jangada.backup.archive.spool;

import io.jangada.backup.archive.timeline.Change;

/** Whether two recordings are of one history. */
public enum HistoryMatch {
    SAME,
    /** Nothing that could be compared differs. */
    UNPROVEN,
    DIFFERENT;

    private static final long SIMULTANEOUS_MILLIS = 1000;

    /**
     * A rewritten history may repeat a command at its old index, but only after a restart. Equal
     * changes that were applied at the same time are thus one entry, with one log before it.
     */
    static HistoryMatch of(Change one, Change other) {
        if (one.moment().index() != other.moment().index()
                || one.moment().revision() != other.moment().revision()
                || !one.command().equals(other.command())) {
            return DIFFERENT;
        }
        long apartMillis = Math.abs(one.moment().timeMillis() - other.moment().timeMillis());
        return apartMillis < SIMULTANEOUS_MILLIS ? SAME : UNPROVEN;
    }
}
