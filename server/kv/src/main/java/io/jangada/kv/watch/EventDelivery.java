package io.jangada.kv.watch;

import io.jangada.kv.Event;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.view.StoreHistory;

import java.util.List;

/** The events that one batch has for the watchers of one {@link EventFilter}. */
interface EventDelivery {

    /**
     * Offers {@code watcher} the events from its next revision on. Returns false if it declines.
     *
     * @param revision the revision up to which the batch is complete
     */
    boolean offer(Watcher watcher, long revision);

    /** The {@link EventSizes#heapBytes} of the events that are loaded. */
    long heapBytes();

    /** Delivers events that are on the heap. */
    static EventDelivery of(List<Event> events) {
        long heapBytes = 0;
        for (Event event : events) {
            heapBytes += EventSizes.heapBytes(event);
        }
        return new Loaded(List.copyOf(events), heapBytes);
    }

    /** Delivers a part of a large revision: from the heap if the part is small. */
    static EventDelivery of(
            StoreHistory store, RevisionPin pin, EventFilter filter, EventLocation location) {
        Stored stored = new Stored(store, pin, filter, location);
        if (location.changes() > EventCollector.REVISION_CHANGES_MAX) {
            return stored;
        }
        try (StoredEvents events = stored.open()) {
            return events.exceeds(EventCollector.HEAP_BYTES_MAX) ? stored : of(events.load());
        }
    }

    private static boolean offer(Watcher watcher, StoredEvents events, long revision) {
        boolean accepted = false;
        try {
            accepted = watcher.listener.largeEvents(events, revision);
            return accepted;
        } finally {
            if (!accepted) {
                events.close();
            }
        }
    }

    /** All watchers receive the same list, so that they can share its encoding. */
    record Loaded(List<Event> events, long heapBytes) implements EventDelivery {
        @Override
        public boolean offer(Watcher watcher, long revision) {
            long from = watcher.nextRevision;
            List<Event> wanted =
                    events.getFirst().kv().modRevision() >= from
                            ? events
                            : events.stream()
                                    .filter(each -> each.kv().modRevision() >= from)
                                    .toList();
            if (wanted.isEmpty()) {
                return true;
            }
            return watcher.listener.events(wanted, revision);
        }
    }

    /** Each watcher that accepts the events gets a pin of its own. */
    record Stored(StoreHistory store, RevisionPin pin, EventFilter filter, EventLocation location)
            implements EventDelivery {
        @Override
        public boolean offer(Watcher watcher, long revision) {
            return watcher.nextRevision > location.revision()
                    || EventDelivery.offer(watcher, open(), revision);
        }

        @Override
        public long heapBytes() {
            return 0;
        }

        private StoredEvents open() {
            return new StoredEvents(store, pin.duplicate(), filter, location);
        }
    }
}
