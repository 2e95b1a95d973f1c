package io.jangada.kv.watch;

import io.jangada.kv.KeyVersion;
import io.jangada.kv.internal.view.EventCursor;
import io.jangada.kv.internal.view.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Finds where each group's events are in a revision that is too large for one batch. It reads only
 * keys, in bounded steps, and keeps one {@link EventLocation} for each group. The caller keeps the
 * revision pinned. Used by the dispatching thread.
 */
final class LargeRevisionScan {
    private final Object storeIdentity;
    private final long revision;
    private final WatcherIndex watchers;
    private final EventCursor cursor;
    private final SequencedMap<WatcherIndex.Group, EventLocation> locations = new LinkedHashMap<>();
    private boolean complete;

    LargeRevisionScan(StoreHistory store, long revision, WatcherIndex watchers) {
        this.storeIdentity = store.identity();
        this.revision = revision;
        this.watchers = watchers;
        this.cursor = store.changes(revision);
    }

    long revision() {
        return revision;
    }

    /** Reads some more changes, if any are left. Returns whether all were read. */
    boolean step() {
        List<WatcherIndex.Group> found = new ArrayList<>();
        for (int seen = 0; !complete && seen < EventCollector.CHANGES_PER_STEP; seen++) {
            KeyVersion change = cursor.peekVersion();
            if (change == null || change.modRevision() != revision) {
                complete = true;
            } else {
                watchers.find(change, found);
                found.forEach(this::extend);
                found.clear();
                cursor.advance();
            }
        }
        return complete;
    }

    private void extend(WatcherIndex.Group group) {
        EventLocation old = locations.get(group);
        EventCursor.Mark first = old == null ? cursor.mark() : old.first();
        long changes = cursor.index() - first.index() + 1;
        locations.put(
                group,
                new EventLocation(
                        storeIdentity, first, changes, old == null ? 1 : old.count() + 1));
    }

    /** Returns the location of a group's events; null if it has none. */
    @Nullable EventLocation locationOf(WatcherIndex.@Nullable Group group) {
        return locations.get(group);
    }

    /** Returns the first group that has events and was not removed; null if none is left. */
    Map.@Nullable Entry<WatcherIndex.Group, EventLocation> peek() {
        return locations.firstEntry();
    }

    void remove(WatcherIndex.Group group) {
        locations.remove(group);
    }
}
