package io.jangada.backup.archive.timeline;

import io.jangada.raft.Bytes;

/**
 * A command of the database, and the moment after it.
 *
 * @param earliestMillis the entry was committed between this time and that of the moment; 0 if the
 *     member had not caught up since its start
 * @param command empty for a <em>mark</em>, which says only that the log has reached the moment
 */
public record Change(Moment moment, long earliestMillis, Bytes command) {
    public boolean isMark() {
        return command.isEmpty();
    }

    public boolean endsTimeline() {
        return Discontinuity.decode(command) == Discontinuity.OTHER_HISTORY;
    }
}
