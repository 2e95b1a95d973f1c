package io.jangada.kv.watch;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.view.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * The watchers that catch up on past changes. Each step reads one batch for the group that has
 * waited longest. Nothing is pinned between steps, except by the scan of a large revision. Owned by
 * the dispatching thread.
 */
final class UnsyncedWatchers {
    /**
     * With more groups than this, as after many clients have reconnected, a step also serves the
     * groups that start shortly after the first. Each would otherwise read the same changes again.
     */
    private static final int SEPARATE_GROUPS_MAX = 32;

    /** The most groups that one step examines for that. */
    private static final int SHARING_GROUPS_MAX = 4096;

    private record CatchUpPosition(EventFilter filter, long next) {}

    /** A scan in progress, and the watchers that wait for it. */
    private record Scan(
            LargeRevisionScan changes,
            RevisionPin pin,
            WatcherIndex index,
            List<Watcher> watchers) {}

    private final Consumer<Watcher> onAdvanced;
    private final Consumer<Watcher> onCompacted;
    private final Consumer<Watcher> onUnreadable;

    /** The steps in which groups share no read, because a shared one has met corruption. */
    private int separateSteps;

    /** The longest-waiting group first. */
    private final SequencedMap<CatchUpPosition, List<Watcher>> groups = new LinkedHashMap<>();

    /** The watchers whose next revision is large, by that revision. */
    private final SequencedMap<Long, List<Watcher>> awaitingScan = new LinkedHashMap<>();

    private @Nullable Scan scan;

    /**
     * @param onAdvanced takes over a watcher whose next revision has risen
     * @param onCompacted cancels a watcher
     * @param onUnreadable removes a watcher that has given up on corrupt events
     */
    UnsyncedWatchers(
            Consumer<Watcher> onAdvanced,
            Consumer<Watcher> onCompacted,
            Consumer<Watcher> onUnreadable) {
        this.onUnreadable = onUnreadable;
        this.onAdvanced = onAdvanced;
        this.onCompacted = onCompacted;
    }

    void add(Watcher watcher) {
        watcher.state = Watcher.State.UNSYNCED;
        groups.computeIfAbsent(
                        new CatchUpPosition(watcher.filter, watcher.nextRevision),
                        ignored -> new ArrayList<>())
                .add(watcher);
    }

    boolean isEmpty() {
        return groups.isEmpty() && awaitingScan.isEmpty() && scan == null;
    }

    /** Releases the store. The watchers of a scan in progress start that revision again. */
    void abandonScan() {
        Scan abandoned = scan;
        if (abandoned != null) {
            scan = null;
            abandoned.pin.close();
            retainUnsynced(abandoned.watchers).forEach(this::add);
        }
    }

    /** Does a bounded amount of catching up, at most to revision {@code until}. */
    void step(StoreHistory store, long until) {
        stepScan(store);
        Map.Entry<CatchUpPosition, List<Watcher>> first = groups.pollFirstEntry();
        if (first == null || retainUnsynced(first.getValue()).isEmpty()) {
            return;
        }
        List<Watcher> watchers = first.getValue();
        long next = first.getKey().next();
        if (next > until) { // wait until the synced pass has reached its start revision
            watchers.forEach(this::add);
            return;
        }
        Runnable delivery;
        int groupSize = watchers.size();
        try (RevisionPin pin = pinBefore(store, next)) {
            if (pin == null) {
                watchers.forEach(onCompacted);
                return;
            }
            try {
                delivery = read(store, pin, watchers, until);
            } catch (RuntimeException | Error failed) {
                if (failed instanceof EngineException engine && engine.isCorruption()) {
                    onCorruption(watchers, watchers.size() > groupSize, engine);
                    return;
                }
                watchers.forEach(this::add);
                throw failed;
            }
            delivery.run();
        }
    }

    private void onCorruption(List<Watcher> watchers, boolean shared, EngineException corruption) {
        boolean unhandled = false;
        for (Watcher watcher : watchers) {
            if (!shared && watcher.listener.unreadable()) {
                onUnreadable.accept(watcher);
            } else {
                add(watcher);
                unhandled = true;
            }
        }
        if (shared) {
            separateSteps = groups.size();
        } else if (unhandled) {
            throw corruption;
        }
    }

    private static List<Watcher> retainUnsynced(List<Watcher> watchers) {
        watchers.removeIf(each -> each.state != Watcher.State.UNSYNCED);
        return watchers;
    }

    /**
     * Pins the revision before {@code revision} if possible, so that previous versions are
     * available. Within a gap that succeeds only for its first revision, whose watcher has missed
     * nothing.
     */
    private static @Nullable RevisionPin pinBefore(StoreHistory store, long revision) {
        RevisionPin pin = store.pin(Math.max(1, revision - 1));
        return pin == null ? store.pin(revision) : pin;
    }

    /** Reads the next batch of a group, and returns the action that delivers it. */
    private Runnable read(StoreHistory store, RevisionPin pin, List<Watcher> watchers, long until) {
        Watcher first = watchers.getFirst();
        long next = first.nextRevision;
        EventLocation located = first.locationOfNext(store);
        if (located != null) {
            EventDelivery events = EventDelivery.of(store, pin, first.filter, located);
            return () -> watchers.forEach(each -> deliver(each, events, next));
        }
        if (separateSteps > 0) {
            separateSteps--;
        } else if (groups.size() > SEPARATE_GROUPS_MAX) {
            takeGroupsNear(store, next, until, watchers);
        }
        WatcherIndex index = WatcherIndex.of(watchers);
        EventCollector.Batch batch =
                new EventCollector(store, pin, index, true)
                        .collect(store.changes(next), next, until);
        return () -> {
            for (Watcher watcher : watchers) {
                if (watcher.nextRevision <= batch.revision()) {
                    deliver(watcher, batch.events().get(index.groupOf(watcher)), batch.revision());
                } else if (watcher.nextRevision == next) {
                    awaitingScan.computeIfAbsent(next, ignored -> new ArrayList<>()).add(watcher);
                } else {
                    add(watcher);
                }
            }
        };
    }

    private void takeGroupsNear(StoreHistory store, long from, long until, List<Watcher> taken) {
        long last = Math.min(until, from + EventCollector.CHANGES_PER_STEP);
        Iterator<Map.Entry<CatchUpPosition, List<Watcher>>> waiting = groups.entrySet().iterator();
        for (int seen = 0; seen < SHARING_GROUPS_MAX && waiting.hasNext(); seen++) {
            Map.Entry<CatchUpPosition, List<Watcher>> group = waiting.next();
            long next = group.getKey().next();
            if (next >= from
                    && next <= last
                    && store.histories().gapAt(next) == null
                    && group.getValue().getFirst().locationOfNext(store) == null) {
                taken.addAll(retainUnsynced(group.getValue()));
                waiting.remove();
            }
        }
    }

    private void deliver(Watcher watcher, @Nullable EventDelivery events, long revision) {
        if (events == null || events.offer(watcher, revision)) {
            watcher.nextRevision = revision + 1;
            onAdvanced.accept(watcher);
        } else {
            watcher.state = Watcher.State.PAUSED;
        }
    }

    /** Scans one large revision at a time, for all watchers that had reached it at the start. */
    private void stepScan(StoreHistory store) {
        Scan running = scan;
        if (running == null) {
            startScan(store);
        } else if (running.watchers.stream().noneMatch(UnsyncedWatchers::isUnsynced)) {
            abandonScan();
        } else if (running.changes.step()) {
            scan = null;
            running.pin.close();
            for (Watcher watcher : retainUnsynced(running.watchers)) {
                EventLocation location = running.changes.locationOf(running.index.groupOf(watcher));
                if (location == null) {
                    deliver(watcher, null, running.changes.revision());
                } else {
                    watcher.located = location;
                    add(watcher);
                }
            }
        }
    }

    private static boolean isUnsynced(Watcher watcher) {
        return watcher.state == Watcher.State.UNSYNCED;
    }

    private void startScan(StoreHistory store) {
        Map.Entry<Long, List<Watcher>> first = awaitingScan.pollFirstEntry();
        if (first == null) {
            return;
        }
        List<Watcher> watchers = retainUnsynced(first.getValue());
        RevisionPin pin = store.pin(first.getKey());
        if (pin == null) {
            watchers.forEach(this::add); // The next step finds out what has changed.
            return;
        }
        WatcherIndex index = WatcherIndex.of(watchers);
        scan = new Scan(new LargeRevisionScan(store, first.getKey(), index), pin, index, watchers);
    }
}
