package io.jangada.kv.internal.disk;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.index.CountedIndex;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.RecordInput;
import io.jangada.kv.internal.record.RecordOutput;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.Records.Change;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.WriteBuffer;

import org.jspecify.annotations.Nullable;

/**
 * Deletes compacted versions from an engine, in one pass over the changes. It never goes beyond a
 * committed compaction, so its deletes are valid whether or not later commands are undone, and it
 * keeps its progress in a record of its own. Accessed only by the writer.
 */
final class EngineGarbageCollector {

    private final VersionReader reader;
    private final WriteBuffer buffer;
    private final HeadCache cache;
    private final CountedIndex index;

    /** The highest floor for which nothing is left to do. */
    private long finishedFloor;

    /** The first record that was not yet seen below the floor. */
    private Position unfinished;

    /** The first record that was not yet seen at or below the floor. */
    private Position unvisited;

    /** What was deleted since the engine last reclaimed space, as the quota counts it. */
    private long freedBytes;

    /** The records up to {@link #cursorFloor}; null between passes. */
    private @Nullable RecordCursor cursor;

    private long cursorFloor;

    EngineGarbageCollector(
            VersionReader reader,
            WriteBuffer buffer,
            HeadCache cache,
            CountedIndex index,
            RecordInput progress) {
        this.reader = reader;
        this.buffer = buffer;
        this.cache = cache;
        this.index = index;
        finishedFloor = progress.getZigZag();
        unfinished = new Position(progress.getVarint(), progress.getVarint());
        unvisited = new Position(progress.getVarint(), progress.getVarint());
        freedBytes = progress.getVarint();
        progress.end();
    }

    /** The progress record of a store that has no garbage at {@code compactRevision}. */
    static byte[] initialProgress(long compactRevision) {
        Position start = Position.startOf(Math.max(0, compactRevision));
        return encode(compactRevision, start, start, 0);
    }

    private static byte[] encode(
            long finishedFloor, Position unfinished, Position unvisited, long freedBytes) {
        return new RecordOutput(4 * Long.BYTES)
                .putZigZag(finishedFloor)
                .putVarint(unfinished.revision())
                .putVarint(unfinished.slot())
                .putVarint(unvisited.revision())
                .putVarint(unvisited.slot())
                .putVarint(freedBytes)
                .toArray();
    }

    private void saveProgress() {
        buffer.put(
                Table.METADATA,
                Records.GARBAGE_KEY,
                encode(finishedFloor, unfinished, unvisited, freedBytes));
    }

    boolean hasGarbage(long floor) {
        return floor > finishedFloor;
    }

    long freedBytes() {
        return freedBytes;
    }

    /** Counts records that something else has deleted. */
    void addFreed(long bytes) {
        freedBytes += bytes;
        saveProgress();
    }

    /** Notes that the engine has given back this many of the {@link #freedBytes}. */
    void reclaimed(long bytes) {
        freedBytes -= bytes;
        saveProgress();
    }

    /** Visits up to {@code steps} changes at or below {@code floor}, which must have garbage. */
    void collect(long floor, int steps) {
        RecordCursor changes = cursor;
        if (changes == null || cursorFloor != floor) {
            Position from = unfinished.revision() < floor ? unfinished : max(unfinished, unvisited);
            changes = reader.cursor(Table.CHANGES, from.key(), Position.startOf(floor + 1).key());
            cursor = changes;
            cursorFloor = floor;
        }
        for (int left = steps; left > 0 && changes.peek() != null; ) {
            left -= visit(requireNonNull(changes.poll()), floor) ? 1 : 0;
            if (buffer.isFull()) {
                saveProgress();
                buffer.write();
            }
        }
        if (changes.peek() == null) {
            finishedFloor = floor;
            cursor = null;
        }
        saveProgress();
    }

    private static Position max(Position one, Position other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    /** Returns whether the record counts as a step, which the summary of a revision does not. */
    private boolean visit(RecordCursor.Entry record, long floor) {
        Position position = reader.records().position(record.key());
        boolean belowFloor = position.revision() < floor;
        if (!position.isSummary() && !position.isCopy()) {
            Change change = reader.records().change(position, record.value());
            free(change, position.compareTo(unvisited) >= 0, belowFloor);
        } else if (belowFloor) {
            buffer.delete(Table.CHANGES, record.key());
        }
        unvisited = max(unvisited, position.next());
        unfinished = belowFloor ? position.next() : Position.startOf(floor);
        return !position.isSummary();
    }

    private void free(Change change, boolean firstVisit, boolean belowFloor) {
        StoredVersion version = change.version();
        StoredVersion replaced = change.replaced();
        // A watch may start at the floor, so a version that was replaced within its own revision
        // has to stay until the floor has passed it.
        if (replaced != null
                && (replaced.modRevision() < version.modRevision() ? firstVisit : belowFloor)) {
            if (version.previous() == StoredVersion.Previous.APART) {
                buffer.delete(Table.KEYS, Records.historyKey(version));
            }
            if (!replaced.isTombstone()) {
                delete(replaced);
            }
        }
        if (version.isTombstone() && belowFloor) {
            delete(version);
            if (reader.readHead(version).id() == version.id()) {
                index.onCollect(version.key(), version.modRevision());
                buffer.delete(Table.KEYS, Records.headKey(version.key()));
                cache.remove(version.key());
            }
        }
    }

    private void delete(StoredVersion version) {
        buffer.delete(Table.CHANGES, Position.of(version).key());
        reader.values().delete(version);
        freedBytes += SizeAccounting.cost(version);
    }
}
