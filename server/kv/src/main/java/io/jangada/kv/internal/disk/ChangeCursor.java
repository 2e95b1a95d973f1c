package io.jangada.kv.internal.disk;

import io.jangada.kv.KeyVersion;
import io.jangada.kv.engine.Table;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;

/**
 * Reads the changes of completed revisions from an engine. The summary of each revision says how
 * many follow, so a missing change is noticed, and a cursor at the end does not touch the engine.
 * It reads no values, and one thread uses it.
 */
public final class ChangeCursor {
    /** The place of a change in an engine. */
    public record Bookmark(long revision, long slot, long unread) {}

    private final VersionReader reader;
    private final LongSupplier completedRevision;
    private RecordCursor records;

    /** The last revision within the range of {@link #records}. */
    private long rangeRevision;

    /** The revision being read, its summary's flag, and how many of its changes are unread. */
    private long revision;

    private boolean reordered;
    private long unread;
    private @Nullable StoredVersion next;
    private long nextSlot;

    ChangeCursor(VersionReader reader, LongSupplier completedRevision, long from) {
        this.reader = reader;
        this.completedRevision = completedRevision;
        this.revision = Math.max(from, StoreState.FIRST_WRITE_REVISION) - 1;
        byte[] start = Position.startOf(revision + 1).key();
        this.records = reader.cursor(Table.CHANGES, start, start);
    }

    private ChangeCursor(ChangeCursor original) {
        reader = original.reader;
        completedRevision = original.completedRevision;
        records = original.records.fork();
        rangeRevision = original.rangeRevision;
        revision = original.revision;
        reordered = original.reordered;
        unread = original.unread;
        next = original.next;
        nextSlot = original.nextSlot;
    }

    /** The next change; null if there is none yet. */
    public @Nullable KeyVersion peek() {
        while (next == null) {
            if (unread > 0) {
                readChange();
            } else if (revision < completedRevision.getAsLong()) {
                readSummary();
            } else {
                break;
            }
        }
        return next;
    }

    private void readSummary() {
        if (revision >= rangeRevision) {
            rangeRevision = completedRevision.getAsLong();
            records.extendTo(Position.startOf(rangeRevision + 1).key());
        }
        RecordCursor.Entry record = records.poll();
        if (record == null) {
            throw missingSummary();
        }
        Position position = reader.records().position(record.key());
        Records.Change only =
                position.isSummary() ? null : reader.records().change(position, record.value());
        Records.Summary summary =
                only == null ? reader.records().summary(record.value()) : only.summary();
        // Only a jump, which changes nothing, skips revisions.
        if (summary == null || (position.revision() != revision + 1 && summary.changes() > 0)) {
            throw missingSummary();
        }
        revision = position.revision();
        unread = summary.changes();
        reordered = summary.reordered();
        if (only != null) {
            take(only, position);
        }
    }

    private RuntimeException missingSummary() {
        return reader.missing("the summary of revision " + (revision + 1));
    }

    private void take(Records.Change change, Position position) {
        next = change.version();
        nextSlot = position.slot();
        unread--;
    }

    private void readChange() {
        RecordCursor.Entry record = records.poll();
        Position position = record == null ? null : reader.records().position(record.key());
        if (record == null || position == null || position.revision() != revision) {
            throw reader.missing("a change of revision " + revision);
        }
        if (position.isCopy() == reordered) {
            take(reader.records().change(position, record.value()), position);
        }
    }

    /** Moves past the change that {@link #peek} returned. */
    public void advance() {
        next = null;
    }

    /** The place of the change that {@link #peek} returned; null if this cursor cannot seek. */
    public Bookmark bookmark() {
        return new Bookmark(revision, nextSlot, unread + 1);
    }

    /** Moves a new cursor to a bookmark in its first revision. */
    public void moveTo(Bookmark bookmark) {
        Position position = new Position(bookmark.revision(), bookmark.slot());
        revision = position.revision();
        rangeRevision = revision;
        reordered = position.isCopy();
        unread = bookmark.unread();
        records =
                reader.cursor(Table.CHANGES, position.key(), Position.startOf(revision + 1).key());
    }

    /** Returns an independent cursor at the same position. */
    public ChangeCursor fork() {
        return new ChangeCursor(this);
    }

    /** Tells the cursor that this many are in use together, and share the memory of one. */
    public void shareReadAhead(int cursors) {
        records.shareReadAhead(cursors);
    }
}
