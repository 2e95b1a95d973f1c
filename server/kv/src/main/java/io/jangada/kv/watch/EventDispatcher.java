package io.jangada.kv.watch;

import io.jangada.kv.Fork;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.internal.mvcc.EventCursor;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.StoreHistory;
import io.jangada.kv.watch.Watches.Count;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Implements {@link Watches}: reads each new change once for all synced watchers. */
public final class EventDispatcher {
    /** The most groups that receive their part of a large revision in one step. */
    private static final int GROUPS_PER_STEP = 256;

    private final Supplier<StoreHistory> stores;

    /** Work queued by other threads. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final WatcherIndex synced = new WatcherIndex();

    private final UnsyncedWatchers unsynced =
            new UnsyncedWatchers(this::classify, this::cancel, this::markRemoved);

    private StoreHistory store;

    /** The revision up to which all events were delivered to the synced watchers. */
    private long deliveredRevision;

    /**
     * Pins that revision or an earlier one, which keeps the next changes and their previous
     * versions.
     */
    private RevisionPin syncedPin;

    /** Before the changes after {@link #deliveredRevision}; null until they are needed. */
    private @Nullable EventCursor cursor;

    /** Set while the next revision is a large one that the synced watchers are receiving. */
    private @Nullable LargeRevisionScan largeRevision;

    /** The number of watchers, synced or not. */
    private int watcherCount;

    private volatile Count count = new Count(0, 0);

    public EventDispatcher(Supplier<StoreHistory> stores) {
        this.stores = stores;
        this.store = stores.get();
        this.syncedPin = store.pin();
        this.deliveredRevision = syncedPin.revision();
    }

    public void add(Subscription watcher) {
        tasks.add(() -> {
            watcherCount++;
            // The pass for synced watchers may still pin compacted versions. A watcher that starts
            // after that compaction must not see them.
            if (Fork.isFromLaterJump(watcher.nextRevision, stores.get().revision())) {
                // It would wait for good, and miss this history's changes in silence.
                markRemoved(watcher);
                watcher.listener.compacted(stores.get().revision());
            } else if (watcher.nextRevision <= store.compactRevision()) {
                unsynced.add(watcher);
            } else {
                classify(watcher);
            }
        });
    }

    public void remove(Subscription watcher) {
        tasks.add(() -> {
            synced.remove(watcher);
            markRemoved(watcher);
        });
    }

    public void resume(Subscription watcher) {
        tasks.add(() -> {
            if (watcher.state == Subscription.State.PAUSED) {
                classify(watcher);
            }
        });
    }

    public void progress(List<Subscription> watchers, LongConsumer then) {
        tasks.add(() -> {
            if (watchers.stream()
                    .allMatch(each ->
                            each.state == Subscription.State.SYNCED
                                    && each.nextRevision <= deliveredRevision + 1)) {
                then.accept(deliveredRevision);
            }
        });
    }

    public boolean doWork() {
        StoreHistory now = stores.get();
        if (now != store) {
            switchStore(now);
        }
        boolean more;
        try {
            more = dispatchSynced();
        } catch (EngineException failure) {
            if (!failure.isCorruption()) {
                throw failure;
            }
            switchStore(
                    store); // Each group reads for itself, so only those that need the data fail.
            more = true;
        } finally {
            // Run these after the delivery, so that a progress request sees every visible change.
            for (Runnable each = tasks.poll(); each != null; each = tasks.poll()) {
                each.run();
            }
        }
        unsynced.step(store, deliveredRevision);
        boolean wasUnwatched = !isWatched();
        count = new Count(watcherCount, watcherCount - synced.size());
        // A write made before the first watcher was counted did not wake this thread.
        boolean missed =
                wasUnwatched
                        && isWatched()
                        && (store.revision() > deliveredRevision || stores.get() != now);
        return more || missed || !unsynced.isEmpty();
    }

    public boolean isWatched() {
        Count now = count;
        return now.all() > now.slow();
    }

    public long pinnedRevision() {
        return syncedPin.revision();
    }

    public Count count() {
        return count;
    }

    private void classify(Subscription watcher) {
        // The scan of a large revision may have passed some of this watcher's events.
        long begun = largeRevision == null ? deliveredRevision : largeRevision.revision();
        if (watcher.nextRevision > begun) {
            watcher.state = Subscription.State.SYNCED;
            synced.add(watcher);
        } else {
            unsynced.add(watcher);
        }
    }

    private void cancel(Subscription watcher) {
        markRemoved(watcher);
        watcher.listener.compacted(
                Math.max(store.compactRevision(), store.histories().ceiling(watcher.nextRevision)));
    }

    private void markRemoved(Subscription watcher) {
        watcherCount -= watcher.state == Subscription.State.REMOVED ? 0 : 1;
        watcher.state = Subscription.State.REMOVED;
    }

    /**
     * Switches to a store that was restored from a snapshot or moved to disk, releases the old one,
     * and reclassifies the synced watchers.
     */
    private void switchStore(StoreHistory now) {
        long before = deliveredRevision;
        RevisionPin pin = now.pin();
        syncedPin.close();
        unsynced.abandonScan();
        store = now;
        syncedPin = pin;
        deliveredRevision = syncedPin.revision();
        cursor = null;
        largeRevision = null;
        for (Subscription watcher : synced.all()) {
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
        if (store.wasBumpedBetween(deliveredRevision, until)) {
            switchStore(store); // Each watcher then finds out whether its next revision exists.
        } else if (synced.size() == 0) {
            cursor = null;
            largeRevision = null;
            advanceTo(until);
        } else if (largeRevision != null) {
            dispatchLarge(largeRevision);
        } else {
            dispatchBatch(until);
        }
        return deliveredRevision < until;
    }

    private void dispatchBatch(long until) {
        EventCursor changes = cursor == null ? store.changes(deliveredRevision + 1) : cursor;
        cursor = null; // A read that fails leaves the cursor within the batch.
        EventCollector.Batch batch =
                new EventCollector(store, syncedPin, synced, false)
                        .collect(changes, deliveredRevision + 1, until);
        batch.events().forEach((group, events) -> deliver(group, events, batch.revision()));
        advanceTo(batch.revision());
        if (batch.beforeLargeRevision()) {
            largeRevision = new LargeRevisionScan(store, deliveredRevision + 1, synced);
        } else {
            cursor = changes;
        }
    }

    /** Scans a part of a large revision or, after the scan, delivers it to some of the groups. */
    private void dispatchLarge(LargeRevisionScan scan) {
        if (!scan.step()) {
            return;
        }
        long heapBytes = 0;
        for (int groups = 0;
                groups < GROUPS_PER_STEP && heapBytes < EventCollector.HEAP_BYTES_MAX;
                groups++) {
            Map.Entry<WatcherIndex.Group, EventLocation> next = scan.peek();
            if (next == null) {
                largeRevision = null;
                advanceTo(scan.revision());
                return;
            }
            WatcherIndex.Group group = next.getKey();
            EventDelivery events =
                    EventDelivery.of(store, syncedPin, group.filter, next.getValue());
            for (Subscription watcher : group.watchers()) {
                if (watcher.nextRevision <= scan.revision()) {
                    watcher.located = next.getValue();
                }
            }
            deliver(group, events, scan.revision());
            // The store may be replaced before the other groups have the revision.
            for (Subscription watcher : group.watchers()) {
                watcher.nextRevision = Math.max(watcher.nextRevision, scan.revision() + 1);
            }
            scan.remove(group);
            heapBytes += events.heapBytes();
        }
    }

    private void deliver(WatcherIndex.Group group, EventDelivery events, long revision) {
        for (Subscription watcher : group.watchers()) {
            if (!events.offer(watcher, revision)) {
                watcher.nextRevision = Math.max(watcher.nextRevision, deliveredRevision + 1);
                synced.remove(watcher);
                watcher.state = Subscription.State.PAUSED;
            }
        }
    }

    private void advanceTo(long revision) {
        deliveredRevision = revision;
        // This fails while the writer is raising the floor; the old pin then stays in force.
        RevisionPin next = store.tryPin(revision);
        if (next != null) {
            syncedPin.close();
            syncedPin = next;
        }
    }
}
