package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Dispatches store changes to watchers: each event exactly once, in order, and all events of a
 * revision together. One thread dispatches by calling {@link #doWork}; any thread may call the
 * other methods, which queue their work for it.
 *
 * <p>Synced watchers share one pass over the change log. A watcher that started in the past or
 * applied backpressure is unsynced: it reads the change log separately, in bounded steps, and pins
 * nothing between steps. A slow watcher therefore does not delay the others, but is cancelled if
 * the revisions it needs are compacted.
 */
public final class Watches {
    /**
     * The changes that one step visits for the synced watchers, and again for one unsynced group.
     */
    private static final int CHANGES_PER_STEP = 4096;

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

    private final Supplier<Store> stores;

    /** Work queued by other threads. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final WatcherIndex synced = new WatcherIndex();

    /**
     * The unsynced watchers, grouped by range and next revision; the longest-waiting group first.
     */
    private final SequencedMap<CatchUpPosition, List<Watcher>> unsynced = new LinkedHashMap<>();

    private Store store;

    /** The revision up to which all events were delivered to the synced watchers. */
    private long deliveredRevision;

    /**
     * Pins that revision or an earlier one, which keeps the next changes and their previous
     * versions.
     */
    private Pin syncedPin;

    private EventCursor cursor;

    /** The number of watchers, synced or not. */
    private int watcherCount;

    private volatile Count count = new Count(0, 0);

    private record CatchUpPosition(Span span, long next) {}

    /**
     * The number of watchers.
     *
     * @param all all watchers
     * @param slow those that are catching up or paused by backpressure
     */
    public record Count(int all, int slow) {}

    /**
     * Creates a dispatcher that starts at the store's current revision.
     *
     * @param stores supplies the current store, which changes when a snapshot is restored
     */
    public Watches(Supplier<Store> stores) {
        this.stores = stores;
        this.store = stores.get();
        this.syncedPin = store.pin();
        this.deliveredRevision = syncedPin.revision();
        this.cursor = store.changes(deliveredRevision + 1);
    }

    /** Adds a watcher, with effect from the next call of {@link #doWork}. */
    public void add(Watcher watcher) {
        tasks.add(() -> {
            watcherCount++;
            // The pass for synced watchers may still pin compacted versions. A watcher that starts
            // after that compaction must not see them.
            if (watcher.nextRevision <= store.compactRevision()) {
                addUnsynced(watcher);
            } else {
                classify(watcher);
            }
        });
    }

    private void classify(Watcher watcher) {
        if (watcher.nextRevision > deliveredRevision) {
            watcher.state = Watcher.State.SYNCED;
            synced.add(watcher);
        } else {
            addUnsynced(watcher);
        }
    }

    private void addUnsynced(Watcher watcher) {
        watcher.state = Watcher.State.UNSYNCED;
        unsynced.computeIfAbsent(
                        new CatchUpPosition(watcher.span, watcher.nextRevision),
                        ignored -> new ArrayList<>())
                .add(watcher);
    }

    /**
     * Removes a watcher. It may still receive events until the next call of {@link #doWork} has
     * ended.
     */
    public void remove(Watcher watcher) {
        tasks.add(() -> {
            synced.remove(watcher);
            markRemoved(watcher);
        });
    }

    private void markRemoved(Watcher watcher) {
        watcherCount -= watcher.state == Watcher.State.REMOVED ? 0 : 1;
        watcher.state = Watcher.State.REMOVED;
    }

    /** Resumes a watcher whose listener declined events. Has no effect on other watchers. */
    public void resume(Watcher watcher) {
        tasks.add(() -> {
            if (watcher.state == Watcher.State.PAUSED) {
                classify(watcher);
            }
        });
    }

    /**
     * Requests a progress notification: calls {@code then}, on the dispatching thread, with the
     * revision up to which all {@code watchers} have received every event. The call is skipped if
     * one of them is unsynced or starts at a future revision; on a lagging member, such a client
     * would be told a lower revision than it already knows.
     */
    public void progress(List<Watcher> watchers, LongConsumer then) {
        tasks.add(() -> {
            if (watchers.stream()
                    .allMatch(each ->
                            each.state == Watcher.State.SYNCED
                                    && each.nextRevision <= deliveredRevision + 1)) {
                then.accept(deliveredRevision);
            }
        });
    }

    /**
     * Does a bounded amount of dispatching. Only one thread may call this, after the store has
     * changed or another method was called.
     *
     * @return whether it should be called again at once
     */
    public boolean doWork() {
        Store now = stores.get();
        if (now != store) {
            switchStore(now);
        }
        boolean more = dispatchSynced();
        // Run these after the delivery, so that a progress request sees every visible change.
        for (Runnable each = tasks.poll(); each != null; each = tasks.poll()) {
            each.run();
        }
        catchUp();
        boolean wasUnwatched = !isWatched();
        count = new Count(watcherCount, watcherCount - synced.size());
        // A write made before the first watcher was counted did not wake this thread.
        boolean missed =
                wasUnwatched
                        && isWatched()
                        && (store.revision() > deliveredRevision || stores.get() != now);
        return more || missed || !unsynced.isEmpty();
    }

    /**
     * @deprecated Use {@link #doWork}.
     */
    @Deprecated
    public boolean turn() {
        return doWork();
    }

    /**
     * Whether any watcher is synced. If not, calling {@link #doWork} every few hundred changes is
     * enough to release compacted versions.
     */
    public boolean isWatched() {
        Count now = count;
        return now.all > now.slow;
    }

    /** The watcher counts at the end of the last call of {@link #doWork}. */
    public Count count() {
        return count;
    }

    /** Switches to a store restored from a snapshot, and reclassifies the synced watchers. */
    private void switchStore(Store now) {
        long before = deliveredRevision;
        syncedPin.close();
        store = now;
        syncedPin = now.pin();
        deliveredRevision = syncedPin.revision();
        cursor = now.changes(deliveredRevision + 1);
        for (Watcher watcher : synced.all()) {
            watcher.nextRevision = Math.max(watcher.nextRevision, before + 1);
            synced.remove(watcher);
            classify(watcher);
        }
    }

    /** Delivers one batch of new changes to the synced watchers; returns whether more remain. */
    private boolean dispatchSynced() {
        long until = store.revision();
        if (until == deliveredRevision) {
            return false;
        }
        Set<WatcherIndex.Group> matchedGroups = new LinkedHashSet<>();
        List<WatcherIndex.Group> found = new ArrayList<>();
        long reached = deliveredRevision;
        KeyValue change = cursor.peek();
        long bytes = 0;
        for (int seen = 0; change != null && change.modRevision() <= until; seen++) {
            // Never split a revision.
            if ((seen >= CHANGES_PER_STEP || bytes >= BATCH_BYTES_MAX)
                    && change.modRevision() != reached) {
                break;
            }
            reached = change.modRevision();
            synced.find(change.key(), found);
            if (!found.isEmpty()) {
                Event event = new Event(change, store.previousVersion(change));
                bytes += event.bytes();
                found.forEach(group -> group.events.add(event));
                matchedGroups.addAll(found);
                found.clear();
            }
            cursor.advance();
            change = cursor.peek();
        }
        boolean more = isAtOrBefore(change, until);
        long revision = more ? reached : until;
        for (WatcherIndex.Group group : matchedGroups) {
            deliver(group, revision);
        }
        deliveredRevision = revision;
        // This fails while the writer is raising the floor; the old pin then stays in force.
        Pin next = store.tryPin(revision);
        if (next != null) {
            syncedPin.close();
            syncedPin = next;
        }
        return more;
    }

    private static boolean isAtOrBefore(@Nullable KeyValue change, long until) {
        return change != null && change.modRevision() <= until;
    }

    private void deliver(WatcherIndex.Group group, long revision) {
        List<Event> events = List.copyOf(group.events);
        group.events.clear();
        for (Watcher watcher : group.watchers()) {
            List<Event> wanted = eventsFrom(watcher.nextRevision, events);
            if (!wanted.isEmpty() && !watcher.listener.events(wanted, revision)) {
                watcher.nextRevision = Math.max(watcher.nextRevision, deliveredRevision + 1);
                synced.remove(watcher);
                watcher.state = Watcher.State.PAUSED;
            }
        }
    }

    private static List<Event> eventsFrom(long revision, List<Event> events) {
        return events.getFirst().kv().modRevision() >= revision
                ? events
                : events.stream().filter(each -> each.kv().modRevision() >= revision).toList();
    }

    /** Delivers one batch to the unsynced group that has waited longest. */
    private void catchUp() {
        Map.Entry<CatchUpPosition, List<Watcher>> first = unsynced.pollFirstEntry();
        if (first == null) {
            return;
        }
        List<Watcher> watchers = first.getValue();
        watchers.removeIf(each -> each.state != Watcher.State.UNSYNCED);
        if (watchers.isEmpty()) {
            return;
        }
        if (first.getKey().next()
                > deliveredRevision) { // wait until the synced pass has reached its start revision
            watchers.forEach(this::addUnsynced);
            return;
        }
        try (Pin pin = pinBefore(first.getKey().next())) {
            if (pin == null) {
                watchers.forEach(each -> {
                    markRemoved(each);
                    each.listener.compacted(store.compactRevision());
                });
            } else {
                dispatchUnsynced(first.getKey(), watchers, pin);
            }
        }
    }

    /**
     * Pins the revision before {@code revision} if possible, so that previous versions are
     * available.
     */
    private @Nullable Pin pinBefore(long revision) {
        Pin pin = store.pin(Math.max(1, revision - 1));
        return pin == null ? store.pin(revision) : pin;
    }

    private void dispatchUnsynced(CatchUpPosition from, List<Watcher> watchers, Pin pin) {
        List<Event> events = new ArrayList<>();
        EventCursor past = store.changes(from.next());
        long until = deliveredRevision;
        long reached = from.next();
        KeyValue change = past.peek();
        long bytes = 0;
        for (int seen = 0; change != null && change.modRevision() <= until; seen++) {
            boolean crossesAlignment =
                    change.modRevision() / BATCH_ALIGNMENT_REVISIONS
                            != reached / BATCH_ALIGNMENT_REVISIONS;
            boolean enough =
                    seen >= CHANGES_PER_STEP
                            || bytes >= BATCH_BYTES_MAX
                            || events.size()
                                    >= (crossesAlignment
                                            ? ALIGNED_BATCH_EVENTS_MIN
                                            : BATCH_EVENTS_MAX);
            if (enough && change.modRevision() != reached) {
                break;
            }
            reached = change.modRevision();
            if (from.span().contains(change.key())) {
                // Versions that the pinned revision replaced are compacted, even if in memory.
                boolean hasPrev = change.modRevision() > pin.revision();
                Event event = new Event(change, hasPrev ? store.previousVersion(change) : null);
                bytes += event.bytes();
                events.add(event);
            }
            past.advance();
            change = past.peek();
        }
        long revision = isAtOrBefore(change, until) ? reached : until;
        List<Event> batch = List.copyOf(events);
        for (Watcher watcher : watchers) {
            if (batch.isEmpty() || watcher.listener.events(batch, revision)) {
                watcher.nextRevision = revision + 1;
                classify(watcher);
            } else {
                watcher.state = Watcher.State.PAUSED;
            }
        }
    }
}
