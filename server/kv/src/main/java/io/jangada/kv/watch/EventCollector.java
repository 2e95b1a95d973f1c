package io.jangada.kv.watch;

import io.jangada.kv.Event;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.view.EventCursor;
import io.jangada.kv.internal.view.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads one batch of whole revisions from the change log, and sorts their events into the groups of
 * a {@link WatcherIndex}. It reads a value only if a group receives the change, and a previous
 * version only if such a group asks for it. Used by the dispatching thread.
 */
public final class EventCollector {
    /** The number of changes that ends a batch. */
    public static final int CHANGES_PER_STEP = 4096;

    /** A revision with more changes is searched in steps. */
    public static final int REVISION_CHANGES_MAX = 8 * CHANGES_PER_STEP;

    /** The most {@link EventSizes#heapBytes} that a batch loads from the disk. */
    static final long HEAP_BYTES_MAX = 4 << 20;

    /** The number of events that ends a batch for unsynced watchers. */
    private static final int BATCH_EVENTS_MAX = 512;

    /**
     * The event bytes that end any batch. Many clients accept at most 4 MiB in a message, and a
     * single revision may be that large.
     */
    private static final int BATCH_BYTES_MAX = 1 << 20;

    /**
     * A batch for unsynced watchers also ends at a multiple of this revision, if it has enough
     * events. Watchers that fell behind at different revisions thus soon share their reads.
     */
    private static final int BATCH_ALIGNMENT_REVISIONS = 256;

    private static final int ALIGNED_BATCH_EVENTS_MIN = 64;

    /** What an event takes in the list of each group that receives it. */
    private static final int REFERENCE_BYTES = 8;

    private final StoreHistory store;
    private final RevisionPin pin;
    private final WatcherIndex watchers;
    private final boolean catchingUp;

    private final Map<WatcherIndex.Group, List<Event>> events = new LinkedHashMap<>();
    private final List<WatcherIndex.Group> found = new ArrayList<>();
    private int matched;
    private long bytes;
    private long heapBytes;

    /**
     * The events of consecutive revisions.
     *
     * @param events for each group that has any
     * @param revision the revision up to which the batch is complete
     * @param beforeLargeRevision whether the next revision did not fit, and needs a {@link
     *     LargeRevisionScan}. The cursor is then somewhere within that revision.
     */
    record Batch(
            Map<WatcherIndex.Group, EventDelivery> events,
            long revision,
            boolean beforeLargeRevision) {}

    /**
     * @param pin keeps the changes that are read; versions that it does not keep are not shown
     * @param catchingUp whether the watchers are unsynced
     */
    EventCollector(StoreHistory store, RevisionPin pin, WatcherIndex watchers, boolean catchingUp) {
        this.store = store;
        this.pin = pin;
        this.watchers = watchers;
        this.catchingUp = catchingUp;
    }

    /**
     * Reads from {@code cursor}, which is before revision {@code from}, at most to {@code until}.
     */
    Batch collect(EventCursor cursor, long from, long until) {

        long reached = from;
        int revisionStart = 0;
        KeyVersion change = cursor.peekVersion();
        for (int seen = 0; change != null && change.modRevision() <= until; seen++) {
            if (change.modRevision() != reached) { // Never split a revision.
                if (isEnough(seen, reached, change.modRevision())) {
                    return batch(reached, false);
                }
                reached = change.modRevision();
                revisionStart = seen;
            }
            add(change);
            if (heapBytes > HEAP_BYTES_MAX || seen - revisionStart >= REVISION_CHANGES_MAX) {
                discard(reached);
                return batch(reached - 1, true);
            }
            cursor.advance();
            change = cursor.peekVersion();
        }
        return batch(until, false);
    }

    private boolean isEnough(int seen, long reached, long next) {
        boolean crossesAlignment =
                next / BATCH_ALIGNMENT_REVISIONS != reached / BATCH_ALIGNMENT_REVISIONS;
        int eventsMax = crossesAlignment ? ALIGNED_BATCH_EVENTS_MIN : BATCH_EVENTS_MAX;
        return seen >= CHANGES_PER_STEP
                || bytes >= BATCH_BYTES_MAX
                || heapBytes >= HEAP_BYTES_MAX / 2
                || (catchingUp && matched >= eventsMax);
    }

    private void add(KeyVersion change) {
        watchers.find(change, found);
        if (found.isEmpty()) {
            return;
        }
        boolean withPrevious = false;
        for (WatcherIndex.Group group : found) {
            withPrevious |= group.filter.previous();
        }
        KeyValue kv = store.load(change);
        Event event = new Event(kv, withPrevious ? previousOf(change) : null);
        Event plain = event.prev() == null ? event : new Event(kv, null);
        for (WatcherIndex.Group group : found) {
            events.computeIfAbsent(group, ignored -> new ArrayList<>())
                    .add(group.filter.previous() ? event : plain);
        }
        matched++;
        bytes += EventSizes.bytes(event);
        heapBytes += EventSizes.heapBytes(event) + (long) REFERENCE_BYTES * found.size();
        found.clear();
    }

    private @Nullable KeyValue previousOf(KeyVersion change) {
        // Versions that the pinned revision replaced are compacted, even if they are still stored.
        boolean hasPrev = change.modRevision() > pin.revision();
        return hasPrev ? store.previousVersion(change) : null;
    }

    private void discard(long revision) {
        for (List<Event> list : events.values()) {
            list.removeIf(event -> event.kv().modRevision() == revision);
        }
        events.values().removeIf(List::isEmpty);
    }

    private Batch batch(long revision, boolean beforeLargeRevision) {
        Map<WatcherIndex.Group, EventDelivery> deliveries = new LinkedHashMap<>();
        events.forEach((group, list) -> deliveries.put(group, EventDelivery.of(list)));
        return new Batch(deliveries, revision, beforeLargeRevision);
    }
}
