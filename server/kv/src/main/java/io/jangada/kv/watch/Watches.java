package io.jangada.kv.watch;

import io.jangada.kv.store.Store;

import java.util.List;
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
 *
 * <p>From a store on disk, a step loads about 4 MiB of events at most. A larger revision is handed
 * to the listeners as {@link StoredEvents}.
 */
public final class Watches {
    private final EventDispatcher dispatcher;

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
        dispatcher = new EventDispatcher(() -> stores.get().history());
    }

    /** Adds a watcher, with effect from the next call of {@link #doWork}. */
    public void add(Watcher watcher) {
        dispatcher.add(watcher.subscription);
    }

    /**
     * Removes a watcher. It may still receive events until the next call of {@link #doWork} has
     * ended.
     */
    public void remove(Watcher watcher) {
        dispatcher.remove(watcher.subscription);
    }

    /** Resumes a watcher whose listener declined events. Has no effect on other watchers. */
    public void resume(Watcher watcher) {
        dispatcher.resume(watcher.subscription);
    }

    /**
     * Requests a progress notification: calls {@code then}, on the dispatching thread, with the
     * revision up to which all {@code watchers} have received every event. The call is skipped if
     * one of them is unsynced or starts at a future revision; on a lagging member, such a client
     * would be told a lower revision than it already knows.
     */
    public void progress(List<Watcher> watchers, LongConsumer then) {
        dispatcher.progress(watchers.stream().map(each -> each.subscription).toList(), then);
    }

    /**
     * Does a bounded amount of dispatching. Only one thread may call this, after the store has
     * changed or another method was called.
     *
     * <p>A store on disk makes the call wait for the disk. If a read fails, the call throws the
     * engine's exception after it has done the queued work; a later call reads the same events
     * again.
     *
     * @return whether it should be called again at once
     */
    public boolean doWork() {
        return dispatcher.doWork();
    }

    /**
     * Whether any watcher is synced. If not, calling {@link #doWork} every few hundred changes is
     * enough to release compacted versions.
     */
    public boolean isWatched() {
        return dispatcher.isWatched();
    }

    /**
     * The revision that is pinned for the synced watchers: garbage collection does not pass it.
     * Only the dispatching thread may call this.
     */
    public long pinnedRevision() {
        return dispatcher.pinnedRevision();
    }

    /** The watcher counts at the end of the last call of {@link #doWork}. */
    public Count count() {
        return dispatcher.count();
    }
}
