package io.jangada.kv.internal.disk;

import io.jangada.kv.KeyVersion;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/**
 * Walks the versions below the compact revision that are still readable, by revision and then by
 * key. An engine has them in revision order, so only the puts of one revision are in memory. Used
 * by one thread.
 */
public final class VersionsBeforeCompaction {
    private final VersionReader reader;
    private final long compactRevision;
    private final boolean hasGarbage;

    private final RecordCursor changes;

    private @Nullable StoredVersion nextStored;
    private Iterator<KeyVersion> sorted = Collections.emptyIterator();

    /**
     * @param compactRevision a revision that the caller has pinned
     * @param hasGarbage false if all that the compaction discards has been deleted, which saves a
     *     lookup for each version
     */
    public VersionsBeforeCompaction(
            VersionReader reader, long compactRevision, boolean hasGarbage) {
        this.reader = reader;
        this.compactRevision = compactRevision;
        this.hasGarbage = hasGarbage;
        byte[] end = Position.startOf(Math.max(0, compactRevision)).key();
        changes = reader.cursor(Table.CHANGES, new byte[0], end);
        nextStored = nextRetained();
    }

    /** Returns null after the last version. */
    public @Nullable KeyVersion next() {
        if (!sorted.hasNext() && nextStored != null) {
            List<KeyVersion> puts = new ArrayList<>();
            long revision = nextStored.modRevision();
            for (;
                    nextStored != null && nextStored.modRevision() == revision;
                    nextStored = nextRetained()) {
                puts.add(nextStored);
            }
            puts.sort(Comparator.comparing(KeyVersion::key));
            sorted = puts.iterator();
        }
        return sorted.hasNext() ? sorted.next() : null;
    }

    private @Nullable StoredVersion nextRetained() {

        for (RecordCursor.Entry record = changes.poll(); record != null; record = changes.poll()) {
            Position position = reader.records().position(record.key());
            if (!position.isSummary() && !position.isCopy()) {
                StoredVersion version = reader.records().change(position, record.value()).version();
                if (!version.isTombstone() && !(hasGarbage && isReplaced(version))) {
                    return version;
                }
            }
        }
        return null;
    }

    private boolean isReplaced(StoredVersion version) {
        KeyVersions history = reader.get(version.key());
        return history == null
                || !(history.at(compactRevision) instanceof StoredVersion last)
                || last.id() != version.id();
    }
}
