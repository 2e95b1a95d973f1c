package io.jangada.simtools.backup;

import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.database.StoreImage;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Objects;
import java.util.TreeMap;

/** The stores that one history has had, by log index, with the true time of each commit. */
public class RecordedHistory {
    record Entry(Moment moment, String hash) {}

    final TreeMap<Long, Entry> entries = new TreeMap<>();

    /** The history that this one has replaced, if the members may have no trace of that. */
    @Nullable RecordedHistory replacedUnnoticed;

    /** Records the store after an entry, and closes it. */
    public final void record(long index, StoreImage store, Instant time) {
        try (store) {
            Moment moment = new Moment(index, store.revision(), time.toEpochMilli());
            entries.put(index, new Entry(moment, StoreBytes.of(store).hash()));
        }
    }

    public final long lastIndex() {
        return entries.isEmpty() ? -1 : entries.lastKey();
    }

    final Entry get(long index) {
        return Objects.requireNonNull(entries.floorEntry(index)).getValue();
    }

    /** Returns the last entry up to the point, or else the first. */
    final Entry at(RestorePoint point) {
        return entries.reversed().values().stream()
                .filter(entry -> point.includes(entry.moment()))
                .findFirst()
                .orElse(get(entries.firstKey()));
    }

    final boolean mayBeTakenFor(RecordedHistory other) {
        return equals(other)
                || (replacedUnnoticed != null && replacedUnnoticed.mayBeTakenFor(other));
    }
}
