package io.jangada.kv.watch;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Event;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.EventCursor;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The events behind {@link StoredEvents}, which are read from the change log. */
public record EventSequence(long size, Supplier<Source> sources, RevisionPin pin)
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

    /** Takes over {@code pin}, which keeps the revision of {@code location}. */
    static EventSequence of(
            StoreHistory store, RevisionPin pin, EventFilter filter, EventLocation location) {
        // Versions that the pinned revision replaced are compacted, even if they are still stored.
        boolean withPrevious = filter.previous() && location.revision() > pin.revision();
        return new EventSequence(
                location.count(), () -> new LogSource(store, filter, location, withPrevious), pin);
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

        Source source = sources.get();
        List<Event> events = new ArrayList<>();
        for (long i = 0; i < size; i++) {
            events.add(source.load(source.next()));
        }
        return List.copyOf(events);
    }

    @Override
    public void close() {
        pin.close();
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
