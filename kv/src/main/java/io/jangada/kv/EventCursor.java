package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;

/**
 * Reads the change log in the order in which watchers receive it: write order, except that the
 * revisions before {@link Store#sortPastEventsByKey} are in key order. Used by one thread.
 */
final class EventCursor {

    private final VersionReader reader;
    private final ChangeCursor changes;
    private final LongSupplier keyOrderUntil;

    /** The rest of a revision that is read in key order; null once it has ended. */
    private @Nullable KeyOrderMerge sorted;

    /** The revision of the last change that was returned; its order no longer changes. */
    private long revision;

    EventCursor(VersionReader reader, long fromRevision, LongSupplier keyOrderUntil) {
        this.reader = reader;
        this.changes = reader.changes(fromRevision);
        this.keyOrderUntil = keyOrderUntil;
    }

    /** The next event with its value, which each call reads anew; null if there is none yet. */
    @Nullable KeyValue peek() {
        Version event = peekVersion();
        return event == null ? null : reader.load(event);
    }

    /** The next event, without reading its value; null if there is none yet. */
    @Nullable Version peekVersion() {
        if (sorted != null) {
            return sorted.peek();
        }
        Version change = changes.peek();
        if (change == null || change.modRevision() == revision) {
            return change;
        }
        revision = change.modRevision();
        if (revision > keyOrderUntil.getAsLong()) {
            return change;
        }
        sorted = new KeyOrderMerge(changes);
        return sorted.peek();
    }

    /** Moves past the event that was peeked at. */
    void advance() {
        if (sorted == null) {
            changes.advance();
        } else if (sorted.advance() == null) {
            sorted = null;
        }
    }
}
