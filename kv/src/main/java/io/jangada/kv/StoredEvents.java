package io.jangada.kv;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Watch events that are read one at a time, because together they may be larger than the heap. They
 * hold a {@link Pin} until they are closed, so the owner must limit how long it keeps them.
 *
 * <p>Any thread may read them, any number of times and always with the same result. A read may wait
 * for the disk, and throws the engine's exception if that fails. They must not be closed while
 * another thread reads.
 */
public final class StoredEvents implements AutoCloseable {

    private final long size;
    private final Supplier<Source> sources;
    private final @Nullable List<Event> loaded;
    private final @Nullable Pin pin;
    private volatile boolean closed;

    /** Yields the events in order. */
    private interface Source {
        /** Moves to the next event, which exists. */
        Outline next();

        Event load(Outline current);
    }

    /**
     * @param event may lack its values
     */
    private record Outline(Event event, int valueSize, int previousValueSize) {}

    private StoredEvents(
            long size, Supplier<Source> sources, @Nullable List<Event> loaded, @Nullable Pin pin) {
        this.size = size;
        this.sources = sources;
        this.loaded = loaded;
        this.pin = pin;
    }

    /** Wraps events that share their keys and values with a store on the heap. */
    static StoredEvents of(List<Event> events) {
        return new StoredEvents(events.size(), () -> new ListSource(events), events, null);
    }

    /** Takes over {@code pin}, which keeps the revision of {@code location}. */
    static StoredEvents of(Store store, Pin pin, EventFilter filter, EventLocation location) {
        // Versions that the pinned revision replaced are compacted, even if they are still stored.
        boolean withPrevious = filter.previous() && location.revision() > pin.revision();
        return new StoredEvents(
                location.count(),
                () -> new LogSource(store, filter, location, withPrevious),
                null,
                pin);
    }

    /** The number of events; at least 1. */
    public long size() {
        return size;
    }

    /** Returns a new cursor before the first event. */
    public Cursor cursor() {
        return new Cursor();
    }

    /** Loads all events onto the heap. */
    public List<Event> load() {
        if (loaded != null) {
            return loaded;
        }
        List<Event> events = new ArrayList<>();
        for (Cursor cursor = cursor(); cursor.next(); ) {
            events.add(cursor.load());
        }
        return List.copyOf(events);
    }

    /** Whether the events would take more {@link Event#heapBytes} than this. Reads no value. */
    boolean exceeds(long heapBytes) {
        long left = heapBytes;
        for (Cursor cursor = cursor(); left >= 0 && cursor.next(); ) {
            Event event = cursor.outline();
            left -= Event.heapBytes(event.kv(), cursor.valueSize());
            if (event.prev() != null) {
                left -= Event.heapBytes(event.prev(), cursor.previousValueSize());
            }
        }
        return left < 0;
    }

    /** Releases the pin. Idempotent. */
    @Override
    public void close() {
        closed = true;
        if (pin != null) {
            pin.close();
        }
    }

    /**
     * A position in the events, used by one thread at a time. Only {@link #load} reads values. Its
     * methods throw {@link IllegalStateException} once the events are closed, and those that
     * describe an event also unless {@link #next} has returned true.
     */
    public final class Cursor {
        private final Source source = sources.get();
        private long passed;
        private @Nullable Outline current;

        private Cursor() {}

        /** Moves to the next event. Returns false if there is none. */
        public boolean next() {
            checkOpen();
            current = null;
            if (passed == size) {
                return false;
            }
            current = source.next();
            passed++;
            return true;
        }

        /** The event's keys and numbers. Its values may be left empty. */
        public Event outline() {
            return current().event;
        }

        /** The size of the new value, in bytes. */
        public int valueSize() {
            return current().valueSize;
        }

        /** The size of the previous value, in bytes; 0 if there is no previous version. */
        public int previousValueSize() {
            return current().previousValueSize;
        }

        /** Reads the event with its values. */
        public Event load() {
            return source.load(current());
        }

        private Outline current() {
            checkOpen();
            if (current == null) {
                throw new IllegalStateException("the cursor is not at an event");
            }
            return current;
        }

        private void checkOpen() {
            if (closed) {
                throw new IllegalStateException("the events are closed");
            }
        }
    }

    private static final class ListSource implements Source {
        private final List<Event> events;
        private int index = -1;

        ListSource(List<Event> events) {
            this.events = events;
        }

        @Override
        public Outline next() {
            Event event = events.get(++index);
            KeyValue prev = event.prev();
            return new Outline(
                    event, event.kv().value().size(), prev == null ? 0 : prev.value().size());
        }

        @Override
        public Event load(Outline current) {
            return current.event;
        }
    }

    private static final class LogSource implements Source {
        private final Store store;
        private final EventFilter filter;
        private final EventCursor.Mark first;
        private final boolean withPrevious;
        private @Nullable EventCursor changes;
        private @Nullable Version change;
        private @Nullable Version previous;

        LogSource(Store store, EventFilter filter, EventLocation location, boolean withPrevious) {
            this.store = store;
            this.filter = filter;
            this.first = location.first();
            this.withPrevious = withPrevious;
        }

        @Override
        public Outline next() {
            if (changes == null) {
                changes = store.changes(first);
            }
            do {
                change = requireNonNull(changes.peekVersion());
                changes.advance();
            } while (!filter.accepts(change));
            previous = withPrevious ? store.peekPreviousVersion(change) : null;
            return new Outline(
                    new Event(
                            Version.withValue(change, Value.EMPTY),
                            previous == null ? null : Version.withValue(previous, Value.EMPTY)),
                    Version.valueSize(change),
                    previous == null ? 0 : Version.valueSize(previous));
        }

        @Override
        public Event load(Outline current) {
            return new Event(
                    store.load(requireNonNull(change)),
                    previous == null ? null : store.load(previous));
        }
    }
}
