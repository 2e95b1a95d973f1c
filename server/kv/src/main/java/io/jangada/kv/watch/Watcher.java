package io.jangada.kv.watch;

import io.jangada.kv.Event;
import io.jangada.kv.KeyRange;
import io.jangada.kv.internal.view.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A watch on a key range, from a given revision on. Any thread may create one and add it to {@link
 * Watches}; from then on the dispatching thread owns it and calls its {@link Listener}.
 */
public final class Watcher {
    /** Receives a watcher's events, in order and exactly once. Must neither block nor throw. */
    public interface Listener {
        /**
         * Delivers all events in the range for one or more complete revisions, oldest first.
         *
         * @param events never empty; shared with other watchers of the same range
         * @param revision the revision up to which the watcher has all events, once it accepts
         *     these
         * @return false to apply backpressure: the events were not accepted, and are delivered
         *     again after {@link Watches#resume}
         */
        boolean events(List<Event> events, long revision);

        /**
         * Delivers events as {@link #events} does, if they exceed 4 MiB. One revision can delete
         * more keys than the heap holds, so a listener that must bound its memory overrides this
         * and reads them one at a time, on any thread. The default loads them all.
         *
         * @param events the listener must close them if it returns true
         * @return false to apply backpressure
         */
        default boolean largeEvents(StoredEvents events, long revision) {
            try (events) {
                return events(events.load(), revision);
            }
        }

        /** The next revision that the watcher needs was compacted. The watcher is cancelled. */
        void compacted(long compactRevision);

        /**
         * The watcher's next events are corrupt on disk.
         *
         * @return true to cancel the watcher. By default it stays, and {@link Watches#doWork}
         *     throws
         */
        default boolean unreadable() {
            return false;
        }
    }

    enum State {
        /** Receives changes as they are made. */
        SYNCED,
        /** Is catching up on past changes. */
        UNSYNCED,
        /** Its listener declined events and has not resumed. */
        PAUSED,
        REMOVED
    }

    final EventFilter filter;
    final Listener listener;

    /**
     * The first revision not yet delivered; not updated while synced. Owned by the dispatching
     * thread.
     */
    long nextRevision;

    State state = State.UNSYNCED;

    /** Where its events are in the last large revision, so that a resume does not search again. */
    @Nullable EventLocation located;

    /**
     * Creates a watcher of puts and deletions, with their previous versions.
     *
     * @param from the first revision to deliver, from 1; may be in the past or the future
     */
    public Watcher(KeyRange keyRange, long from, Listener listener) {
        this(new EventFilter(keyRange, true, true, true), from, listener);
    }

    private Watcher(EventFilter filter, long from, Listener listener) {
        this.filter = filter;
        this.nextRevision = from;
        this.listener = listener;
    }

    /**
     * Returns a new watcher whose events have no {@link Event#prev}, which saves a store on disk a
     * read for each. Call this and the other {@code without} methods before {@link Watches#add}.
     */
    public Watcher withoutPrevious() {
        return with(filter.puts(), filter.deletes(), false);
    }

    /** Returns a new watcher that receives no puts. */
    public Watcher withoutPuts() {
        return with(false, filter.deletes(), filter.previous());
    }

    /** Returns a new watcher that receives no deletions. */
    public Watcher withoutDeletes() {
        return with(filter.puts(), false, filter.previous());
    }

    /** Returns the keys that it watches. */
    public KeyRange keyRange() {
        return filter.keyRange();
    }

    private Watcher with(boolean puts, boolean deletes, boolean previous) {
        return new Watcher(
                new EventFilter(keyRange(), puts, deletes, previous), nextRevision, listener);
    }

    /** Returns {@link #located} if that is about the next revision in {@code store}, or null. */
    @Nullable EventLocation locationOfNext(StoreHistory store) {
        return located != null
                        && located.revision() == nextRevision
                        && located.storeIdentity().equals(store.identity())
                ? located
                : null;
    }
}
