package io.jangada.kv.internal.watch;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Event;
import io.jangada.kv.KeyValue;
import io.jangada.kv.StoredEvents;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.EventCursor;
import io.jangada.kv.internal.mvcc.KeyVersion;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The events behind {@link StoredEvents}, from a list or from the change log.
 *
 * @param loaded the events, if they are on the heap already
 */
public record EventSequence(
        long size,
        Supplier<Source> sources,
        @Nullable List<Event> loaded,
        @Nullable RevisionPin pin)
        implements AutoCloseable {
    /** Yields the events in order. */
    public interface Source {
        /** Moves to the next event, which exists. */
        Outline next();

        Event load(Outline current);
    }

    /**
     * @param event may lack its values
     */
    public record Outline(Event event, int valueSize, int previousValueSize) {}

    /** Wraps events that share their keys and values with a store on the heap. */
    static EventSequence of(List<Event> events) {
        return new EventSequence(events.size(), () -> new ListSource(events), events, null);
    }

    /** Takes over {@code pin}, which keeps the revision of {@code location}. */
    static EventSequence of(
            StoreHistory store, RevisionPin pin, EventFilter filter, EventLocation location) {
        // Versions that the pinned revision replaced are compacted, even if they are still stored.
        boolean withPrevious = filter.previous() && location.revision() > pin.revision();
        return new EventSequence(
                location.count(),
                () -> new LogSource(store, filter, location, withPrevious),
                null,
                pin);
    }

    /** Whether the events would take more heap than this. Reads no value. */
    boolean exceeds(long heapBytes) {
        Source source = sources.get();
        long left = heapBytes;
        for (long i = 0; left >= 0 && i < size; i++) {
            Outline next = source.next();
            Event event = next.event;
            left -= EventSizes.heapBytes(event.kv(), next.valueSize);
            if (event.prev() != null) {
                left -= EventSizes.heapBytes(event.prev(), next.previousValueSize);
            }
        }
        return left < 0;
    }

    public List<Event> load() {
        if (loaded != null) {
            return loaded;
        }
        Source source = sources.get();
        List<Event> events = new ArrayList<>();
        for (long i = 0; i < size; i++) {
            events.add(source.load(source.next()));
        }
        return List.copyOf(events);
    }

    @Override
    public void close() {
        if (pin != null) {
            pin.close();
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
        private final StoreHistory store;
        private final EventFilter filter;
        private final EventCursor.Mark first;
        private final boolean withPrevious;
        private @Nullable EventCursor changes;
        private @Nullable KeyVersion change;
        private @Nullable KeyVersion previous;

        LogSource(
                StoreHistory store,
                EventFilter filter,
                EventLocation location,
                boolean withPrevious) {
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
                            KeyVersion.withValue(change, Value.EMPTY),
                            previous == null ? null : KeyVersion.withValue(previous, Value.EMPTY)),
                    KeyVersion.valueSize(change),
                    previous == null ? 0 : KeyVersion.valueSize(previous));
        }

        @Override
        public Event load(Outline current) {
            return new Event(
                    store.load(requireNonNull(change)),
                    previous == null ? null : store.load(previous));
        }
    }
}
