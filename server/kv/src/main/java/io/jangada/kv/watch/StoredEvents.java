package io.jangada.kv.watch;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Event;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.view.EventCursor;
import io.jangada.kv.internal.view.StoreHistory;
import io.jangada.kv.store.Pin;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Watch events that are read one at a time, because together they may be larger than the heap. They
 * hold a {@link Pin} until they are closed, so the owner must limit how long it keeps them.
 *
 * <p>Any thread may read them, any number of times and always with the same result. A read may wait
 * for the disk, and throws the engine's exception if that fails. They must not be closed while
 * another thread reads.
 */
public final class StoredEvents implements AutoCloseable {

    private final StoreHistory store;
    private final RevisionPin pin;
    private final EventFilter filter;
    private final EventLocation location;

    private volatile boolean closed;

    /** Takes over {@code pin}, which keeps the revision of {@code location}. */
    StoredEvents(StoreHistory store, RevisionPin pin, EventFilter filter, EventLocation location) {
        this.store = store;
        this.pin = pin;
        this.filter = filter;
        this.location = location;
    }

    /** The number of events; at least 1. */
    public long size() {
        return location.count();
    }

    /** Whether the events would take more heap than this. Reads no value. */
    boolean exceeds(long heapBytes) {
        long left = heapBytes;
        for (Cursor cursor = cursor(); left >= 0 && cursor.next(); ) {
            Event event = cursor.outline();
            left -= EventSizes.heapBytes(event.kv(), cursor.valueSize());
            if (event.prev() != null) {
                left -= EventSizes.heapBytes(event.prev(), cursor.previousValueSize());
            }
        }
        return left < 0;
    }

    /** Returns a new cursor before the first event. */
    public Cursor cursor() {
        return new Cursor();
    }

    /** Loads all events onto the heap. */
    public List<Event> load() {
        List<Event> events = new ArrayList<>();
        for (Cursor cursor = cursor(); cursor.next(); ) {
            events.add(cursor.load());
        }
        return List.copyOf(events);
    }

    /** Releases the pin. Idempotent. */
    @Override
    public void close() {
        closed = true;
        pin.close();
    }

    /**
     * A position in the events, used by one thread at a time. Only {@link #load} reads values. Its
     * methods throw {@link IllegalStateException} once the events are closed, and those that
     * describe an event also unless {@link #next} has returned true.
     */
    public final class Cursor {
        private @Nullable EventCursor changes;
        private long passed;
        private @Nullable KeyVersion current;
        private @Nullable KeyVersion previous;

        private Cursor() {}

        /** Moves to the next event. Returns false if there is none. */
        public boolean next() {
            checkOpen();
            current = null;
            if (passed == size()) {
                return false;
            }
            if (changes == null) {
                changes = store.changes(location.first());
            }
            KeyVersion change;
            do {
                change = requireNonNull(changes.peekVersion());
                changes.advance();
            } while (!filter.accepts(change));
            // Versions that the pinned revision replaced are compacted, even if still stored.
            boolean withPrevious = filter.previous() && location.revision() > pin.revision();
            previous = withPrevious ? store.peekPreviousVersion(change) : null;
            current = change;
            passed++;
            return true;
        }

        /** The event's keys and numbers. Its values may be left empty. */
        public Event outline() {
            return new Event(
                    KeyVersion.withValue(current(), Value.EMPTY),
                    previous == null ? null : KeyVersion.withValue(previous, Value.EMPTY));
        }

        /** The size of the new value, in bytes. */
        public int valueSize() {
            return current().valueSize();
        }

        /** The size of the previous value, in bytes; 0 if there is no previous version. */
        public int previousValueSize() {
            var _ = current();
            return previous == null ? 0 : previous.valueSize();
        }

        /** Reads the event with its values. */
        public Event load() {
            return new Event(store.load(current()), previous == null ? null : store.load(previous));
        }

        private KeyVersion current() {
            checkOpen();
            if (current == null) {
                throw new IllegalStateException("the cursor is not at an event");
            }
            return current;
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the events are closed");
        }
    }
}
