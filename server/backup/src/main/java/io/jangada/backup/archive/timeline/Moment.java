package io.jangada.backup.archive.timeline;

import java.time.Instant;

/**
 * A point in a cluster's history.
 *
 * @param index the last log entry that was applied
 * @param revision the store's revision after that entry
 * @param timeMillis when the recording member applied it, by its wall clock
 */
public record Moment(long index, long revision, long timeMillis) {
    public Instant time() {
        return Instant.ofEpochMilli(timeMillis);
    }

    /**
     * A full backup gets its time after its snapshot, so the next change can seem a little older.
     */
    public Moment notBefore(Moment full) {
        return timeMillis < full.timeMillis && ClockStep.between(full, this) == null
                ? new Moment(index, revision, full.timeMillis)
                : this;
    }

    @Override
    public String toString() {
        return "revision " + revision + " at " + time();
    }
}
