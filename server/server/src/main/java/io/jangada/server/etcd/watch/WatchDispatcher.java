package io.jangada.server.etcd.watch;

import com.google.common.primitives.Ints;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.kv.Event;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.Watches;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.metrics.PrometheusWriter;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the watch thread, which delivers the store's changes to all watchers. The thread sleeps
 * until it is woken and then works until nothing is left. An atomic counter ensures that no wake-up
 * is lost.
 */
public final class WatchDispatcher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(WatchDispatcher.class.getName());

    private static final String ABORTED =
            "watch dispatch failed; all watch, lock and election calls were ended, so that their"
                    + " clients retry";
    private static final long ABORT_RETRY_NANOS = 25_000_000;
    private static final int ABORT_ATTEMPTS_MAX = 1000;

    private final Supplier<Store> stores;
    private final Watches watches;
    private final MemoryAccount memory;
    final UnreadableWatches unreadable = new UnreadableWatches();

    /** The bytes that long writes may still take. They only save time, so they get an eighth. */
    final Semaphore longWrites;

    /** The events in the queues of all streams, and those that have left them. */
    final LongAdder eventsWaiting = new LongAdder();

    final LongAdder eventsSent = new LongAdder();

    private volatile boolean closed;
    private volatile long pinnedRevision;
    private volatile Runnable onHistoryReleased = () -> {};

    /** Tasks submitted after {@link #close} are discarded. */
    private final ExecutorService thread =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name("jangada-watch").daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    private final AtomicInteger wakes = new AtomicInteger();

    /** The open calls that wait for changes. */
    private final Set<WatchingCall> calls = ConcurrentHashMap.newKeySet();

    private final AtomicInteger callCount = new AtomicInteger();
    private final LongSupplier authRevision;

    // Owned by the apply thread.

    /** The store and its compact revision at the previous check. */
    private @Nullable Store store;

    private long compacted;

    /** The value of {@link #authRevision} at the previous check. */
    private long lastAuthRevision;

    // Owned by the watch thread.
    /** The responses dispatched since the last pause. */
    private int dispatchedResponses;

    private final Set<WatchStream> streamsToFlush = new LinkedHashSet<>();

    /** The last events that were encoded, the revision of their header, and their encoding. */
    private record Encoded(List<Event> events, long revision, EncodedWatchResponse response) {}

    private @Nullable Encoded lastEncoded;

    /**
     * @param stores supplies the current store
     * @param authRevision supplies a number that changes whenever a user may have lost a read
     *     permission
     */
    public WatchDispatcher(
            Supplier<Store> stores, LongSupplier authRevision, MemoryAccount memory) {
        this.memory = memory;
        this.longWrites = new Semaphore(Ints.saturatedCast(memory.bytesMax(MemoryKind.EVENTS) / 8));
        this.stores = stores;
        this.watches = new Watches(stores);
        this.pinnedRevision = watches.pinnedRevision();
        this.authRevision = authRevision;
    }

    public Watches watches() {
        return watches;
    }

    /** See {@link Watches#pinnedRevision}. A compaction makes it catch up. Any thread. */
    public long pinnedRevision() {
        return pinnedRevision;
    }

    /**
     * Runs {@code listener} now, and on the watch thread whenever {@link #pinnedRevision} has left
     * a compacted revision.
     */
    public void whenCompactedHistoryIsReleased(Runnable listener) {
        onHistoryReleased = listener;
        listener.run();
    }

    /**
     * Counts the open calls. Without one, a batch of only puts needs no {@link #onBatchApplied}.
     */
    public AtomicInteger watchingCalls() {
        return callCount;
    }

    /** Called on the apply thread after a batch of commands. */
    public void onBatchApplied() {
        long now = authRevision.getAsLong();
        if (now != lastAuthRevision) {
            lastAuthRevision = now;
            calls.forEach(each -> each.call.execute(each::enforcePermissions));
        }
        // After a compaction or a restore, the watch thread may hold the last reference to old
        // data.
        Store current = stores.get();
        if (current != store || current.compactRevision() != compacted || watches.isWatched()) {
            store = current;
            compacted = current.compactRevision();
            wake();
        }
    }

    /** Wakes the watch thread. Call it after each request to {@link #watches}. */
    public void wake() {
        if (wakes.getAndIncrement() == 0) {
            thread.execute(this::work);
        }
    }

    private void work() {
        int seen;
        do {
            seen = wakes.get();
            try {
                long revisionBefore = pinnedRevision;
                while (step()) {}
                lastEncoded = null;
                pauseForFanOut(revisionBefore);
            } catch (RuntimeException | Error fault) {
                abortAllCalls(fault);
            }
        } while (wakes.addAndGet(-seen) != 0);
    }

    /** Serves the watchers that have waited longest. Returns whether more work remains. */
    private boolean step() {
        try {
            return !closed && watches.doWork();
        } finally {
            // Also after a failure, because staged responses hold memory and pins.
            streamsToFlush.forEach(stream -> dispatchedResponses += stream.flushToEventLoop());
            streamsToFlush.clear();
            publishPin();
        }
    }

    private void publishPin() {
        long before = pinnedRevision;
        pinnedRevision = watches.pinnedRevision();
        if (pinnedRevision != before && before < stores.get().compactRevision()) {
            onHistoryReleased.run();
        }
    }

    /**
     * Ends all calls after a failed read, a bug or a lack of memory, so that clients watch again
     * instead of waiting forever. That can itself run out of memory, so it is retried.
     */
    private void abortAllCalls(Throwable fault) {
        for (int attempt = 0; attempt < ABORT_ATTEMPTS_MAX; attempt++) {
            try {
                calls.forEach(WatchingCall::stop);
                if (fault instanceof EngineException) { // The member reports the cause itself.
                    LOG.log(System.Logger.Level.WARNING, ABORTED + ": " + fault.getMessage());
                } else {
                    LOG.log(System.Logger.Level.ERROR, ABORTED, fault);
                }
                return;
            } catch (RuntimeException | Error again) {
                LockSupport.parkNanos(ABORT_RETRY_NANOS);
            }
        }
    }

    private void pauseForFanOut(long revisionBefore) {
        long changes = stores.get().revision() - revisionBefore;
        LockSupport.parkNanos(WatchFanOutDelay.pauseNanos(dispatchedResponses, changes));
        dispatchedResponses = 0;
    }

    /**
     * Notes that {@code stream} has staged responses, which are flushed together after the current
     * step. Like {@link #encode}, called only on the watch thread.
     */
    void scheduleFlush(WatchStream stream) {
        streamsToFlush.add(stream);
    }

    /** Runs {@code action} on the watch thread, after all earlier requests to {@link #watches}. */
    public void afterRequests(Runnable action) {
        watches.progress(List.of(), _ -> action.run());
        wake();
    }

    /** Reuses the encoding for consecutive watchers that receive the same events. */
    @SuppressWarnings("ReferenceEquality") // Those watchers get the same list.
    EncodedWatchResponse encode(List<Event> events, long revision, RequestExecutor executor) {
        if (lastEncoded == null
                || lastEncoded.events != events
                || lastEncoded.revision != revision) {
            lastEncoded = null; // It may be large.
            lastEncoded =
                    new Encoded(
                            events,
                            revision,
                            EncodedWatchResponse.of(executor.headerField(revision), events));
        }
        return lastEncoded.response;
    }

    void register(WatchingCall call) {
        calls.add(call);
        callCount.incrementAndGet();
        if (closed) {
            call.stop();
        }
    }

    void unregister(WatchingCall call) {
        if (calls.remove(call)) {
            callCount.decrementAndGet();
        }
    }

    /** Writes the watch metrics. */
    public void write(PrometheusWriter out) {
        Watches.Count watchers = watches.count();
        out.gauge(
                "etcd_debugging_mvcc_watch_stream_total",
                "Total number of watch streams.",
                calls.stream().filter(WatchStream.class::isInstance).count());
        out.gauge("etcd_debugging_mvcc_watcher_total", "Total number of watchers.", watchers.all());
        out.gauge(
                "etcd_debugging_mvcc_slow_watcher_total",
                "Total number of unsynced slow watchers.",
                watchers.slow());
        out.gauge(
                "etcd_debugging_mvcc_pending_events_total",
                "Total number of pending events to be sent.",
                eventsWaiting.sum());
        out.counter(
                "etcd_debugging_mvcc_events_total",
                "Total number of events sent by this member.",
                eventsSent.sum());
        out.gauge(
                "jangada_watch_memory_bytes",
                "Memory reserved for watches and other calls that stay open, for unsent"
                        + " events, and for the audit log's queue.",
                memory.usedBytes(MemoryKind.STREAMS) + memory.usedBytes(MemoryKind.EVENTS));
    }

    /** Ends all calls, so that their clients move to other members. */
    @Override
    public void close() {
        closed = true;
        calls.forEach(WatchingCall::stop);
        thread.shutdown();
    }
}
