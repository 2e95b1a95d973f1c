package io.jangada.kv.watch;

import io.jangada.kv.internal.mvcc.StoreHistory;

import org.jspecify.annotations.Nullable;

/** What the dispatching thread knows of one watcher. */
public final class Subscription {
    enum State {
        /** Receives changes as they are made. */
        SYNCED,
        /** Is catching up on past changes. */
        UNSYNCED,
        /** Its listener declined events and has not resumed. */
        PAUSED,
        REMOVED
    }

    public final EventFilter filter;
    public final Watcher.Listener listener;

    /**
     * The first revision not yet delivered; not updated while synced. Owned by the dispatching
     * thread.
     */
    public long nextRevision;

    State state = State.UNSYNCED;

    /** Where its events are in the last large revision, so that a resume does not search again. */
    @Nullable EventLocation located;

    public Subscription(EventFilter filter, long from, Watcher.Listener listener) {
        this.filter = filter;
        this.nextRevision = from;
        this.listener = listener;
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
