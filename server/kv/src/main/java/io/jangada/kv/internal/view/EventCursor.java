package io.jangada.kv.internal.view;

import io.jangada.kv.KeyVersion;
import io.jangada.kv.internal.disk.ChangeCursor;
import io.jangada.kv.internal.disk.VersionReader;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;

/**
 * Reads the change log in the order in which watchers receive it: write order, except that the
 * revisions under {@code Store.sortEventsByKey} are in key order. Used by one thread.
 */
public final class EventCursor {

    private final ChangeCursor changes;
    private final LongSupplier keyOrderUntil;

    /** The rest of a revision that is read in key order; null once it has ended. */
    private @Nullable KeyOrderMerge sorted;

    /** The revision of the last change that was returned; its order no longer changes. */
    private long revision;

    /** The number of that revision's events that were passed. */
    private long index;

    /**
     * The place of an event, which holds nothing of the store.
     *
     * @param index counts the events of the revision from 0
     * @param keyOrder whether the revision was read in key order
     * @param bookmark leads there without reading the earlier events; null if they must be read
     */
    public record Mark(
            long revision,
            long index,
            boolean keyOrder,
            ChangeCursor.@Nullable Bookmark bookmark) {}

    public EventCursor(VersionReader reader, long fromRevision, LongSupplier keyOrderUntil) {

        this.changes = reader.changes(fromRevision);
        this.keyOrderUntil = keyOrderUntil;
    }

    /** Creates a cursor before the event at {@code mark}, for reading the rest of its revision. */
    EventCursor(VersionReader reader, Mark mark) {

        this.changes = reader.changes(mark.revision);
        this.keyOrderUntil = () -> mark.keyOrder ? mark.revision : 0;
        if (mark.bookmark != null) {
            changes.moveTo(mark.bookmark);
            revision = mark.revision;
            index = mark.index;
        }
        while (index < mark.index && peekVersion() != null) {
            advance();
        }
    }

    /** The place of the event that was peeked at. */
    public Mark mark() {
        return new Mark(
                revision, index, sorted != null, sorted == null ? changes.bookmark() : null);
    }

    /** The {@link Mark#index} of the event that was peeked at. */
    public long index() {
        return index;
    }

    /** The next event, without reading its value; null if there is none yet. */
    public @Nullable KeyVersion peekVersion() {
        if (sorted != null) {
            return sorted.peek();
        }
        KeyVersion change = changes.peek();
        if (change == null || change.modRevision() == revision) {
            return change;
        }
        revision = change.modRevision();
        index = 0;
        if (revision > keyOrderUntil.getAsLong()) {
            return change;
        }
        sorted = new KeyOrderMerge(changes);
        return sorted.peek();
    }

    /** Moves past the event that was peeked at. */
    public void advance() {
        index++;
        if (sorted == null) {
            changes.advance();
        } else if (sorted.advance() == null) {
            sorted = null;
        }
    }
}
