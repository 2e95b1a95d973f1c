package io.jangada.kv.watch;

import io.jangada.kv.Event;
import io.jangada.kv.store.Pin;

import org.jspecify.annotations.Nullable;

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

    private final EventSequence events;
    private volatile boolean closed;

    StoredEvents(EventSequence events) {
        this.events = events;
    }

    /** The number of events; at least 1. */
    public long size() {
        return events.size();
    }

    /** Returns a new cursor before the first event. */
    public Cursor cursor() {
        return new Cursor();
    }

    /** Loads all events onto the heap. */
    public List<Event> load() {
        checkOpen();
        return events.load();
    }

    /** Releases the pin. Idempotent. */
    @Override
    public void close() {
        closed = true;
        events.close();
    }

    /**
     * A position in the events, used by one thread at a time. Only {@link #load} reads values. Its
     * methods throw {@link IllegalStateException} once the events are closed, and those that
     * describe an event also unless {@link #next} has returned true.
     */
    public final class Cursor {
        private final EventSequence.Source source = events.sources().get();
        private long passed;
        private EventSequence.@Nullable Outline current;

        private Cursor() {}

        /** Moves to the next event. Returns false if there is none. */
        public boolean next() {
            checkOpen();
            current = null;
            if (passed == size()) {
                return false;
            }
            current = source.next();
            passed++;
            return true;
        }

        /** The event's keys and numbers. Its values may be left empty. */
        public Event outline() {
            return current().event();
        }

        /** The size of the new value, in bytes. */
        public int valueSize() {
            return current().valueSize();
        }

        /** The size of the previous value, in bytes; 0 if there is no previous version. */
        public int previousValueSize() {
            return current().previousValueSize();
        }

        /** Reads the event with its values. */
        public Event load() {
            return source.load(current());
        }

        private EventSequence.Outline current() {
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
