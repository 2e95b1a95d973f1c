package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Reads the change log in the order in which watchers receive it: write order, except that the
 * revisions before {@link Store#sortPastEventsByKey} are in key order. Used by one thread.
 */
final class EventCursor {

    private final ChangeLog.Cursor changes;
    private final LongSupplier keyOrderUntil;

    /** The rest of a revision that was sorted by key. */
    private final Queue<KeyValue> sorted = new ArrayDeque<>(0);

    /** The revision of the last change that was returned; its order no longer changes. */
    private long revision;

    EventCursor(ChangeLog.Cursor changes, LongSupplier keyOrderUntil) {
        this.changes = changes;
        this.keyOrderUntil = keyOrderUntil;
    }

    /** The next event; null if there is none yet. */
    @Nullable KeyValue peek() {
        if (!sorted.isEmpty()) {
            return sorted.peek();
        }
        KeyValue change = changes.peek();
        if (change == null || change.modRevision() == revision) {
            return change;
        }
        revision = change.modRevision();
        if (revision > keyOrderUntil.getAsLong()) {
            return change;
        }
        List<KeyValue> events = new ArrayList<>();
        for (; change != null && change.modRevision() == revision; change = changes.peek()) {
            events.add(change);
            changes.advance();
        }
        events.sort(Comparator.comparing(KeyValue::key));
        sorted.addAll(events);
        return sorted.peek();
    }

    /** Moves past the event that {@link #peek} returned. */
    void advance() {
        if (sorted.poll() == null) {
            changes.advance();
        }
    }
}
