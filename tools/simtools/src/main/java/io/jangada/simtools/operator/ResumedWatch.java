package io.jangada.simtools.operator;

import io.jangada.kv.Event;
import io.jangada.kv.KeyRange;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** What a watch of all keys gets until it has caught up. */
public final class ResumedWatch implements Watcher.Listener {
    private final List<Event> events = new ArrayList<>();
    private final Watches watches;
    private final Watcher watcher;
    private boolean isCompacted;

    /** Opens the watch, and takes the events that the store has so far. */
    public ResumedWatch(Supplier<Store> store, long from) {
        watches = new Watches(store);
        watcher = new Watcher(KeyRange.ALL, from, this);
        watches.add(watcher);
        while (watches.doWork()) {}
    }

    /** Takes the remaining events, and closes the watch. */
    public ResumedWatch end() {
        while (watches.doWork()) {}
        watches.remove(watcher);
        while (watches.doWork()) {}
        return this;
    }

    public List<Event> events() {
        return events;
    }

    public boolean isCompacted() {
        return isCompacted;
    }

    @Override
    public boolean events(List<Event> next, long revision) {
        events.addAll(next);
        return true;
    }

    @Override
    public void compacted(long compactRevision) {
        isCompacted = true;
    }
}
