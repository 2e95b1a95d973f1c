package io.jangada.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.call.ResponseStream;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Put;
import io.jangada.kv.Value;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.Watcher;
import io.jangada.server.support.FakeCallContext;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The watch dispatcher without watchers, and after it is closed. */
final class WatchDispatcherTest {
    private volatile Store store = Store.inMemory();

    /** The stores that the watch thread has read. */
    private final BlockingQueue<Store> storesRead = new LinkedBlockingQueue<>();

    private Store store() {
        Store now = store;
        if (Thread.currentThread().getName().equals("jangada-watch")) {
            storesRead.add(now);
        }
        return now;
    }

    /** Otherwise the watch thread would keep the old store in memory next to the new one. */
    @Test
    void releasesReplacedStoreAtOnce() throws Exception {
        try (WatchDispatcher dispatcher =
                new WatchDispatcher(this::store, () -> 0, TestHttpServer.newAccount())) {
            dispatcher.onBatchApplied();
            assertThat(storesRead.poll(30, TimeUnit.SECONDS)).isSameAs(store);
            store = Store.inMemory();
            dispatcher.onBatchApplied();
            Store read;
            do {
                read = storesRead.poll(30, TimeUnit.SECONDS);
                assertThat(read).as("the watch thread reads the new store").isNotNull();
            } while (read != store);
        }
    }

    /** The store of a member that has moved to disk can be larger than all its other memory. */
    @Test
    void keepsNoReferenceToAReplacedStoreWhileItIsWatched() throws Exception {
        try (WatchDispatcher dispatcher =
                new WatchDispatcher(() -> store, () -> 0, TestHttpServer.newAccount())) {
            dispatcher.onBatchApplied();
            dispatcher.watches().add(new Watcher(KeyRange.ALL, 2, new IgnoringListener()));
            awaitWatched(dispatcher);
            WeakReference<Store> old = new WeakReference<>(store);
            store = Store.inMemory();
            dispatcher.onBatchApplied();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (!old.refersTo(null)) {
                assertThat(System.nanoTime()).as("the old store is collected").isLessThan(end);
                System.gc();
            }
        }
    }

    /** A physical compaction would otherwise wait for the apply thread's next poll. */
    @Test
    void reportsThatItsPinHasLeftCompactedHistory() throws Exception {
        try (WatchDispatcher dispatcher =
                new WatchDispatcher(() -> store, () -> 0, TestHttpServer.newAccount())) {
            BlockingQueue<Long> pins = new LinkedBlockingQueue<>();
            dispatcher.whenCompactedHistoryIsReleased(() -> pins.add(dispatcher.pinnedRevision()));
            assertThat(pins.poll()).isEqualTo(1);
            Put put = Put.of(Key.of("k"), Value.EMPTY);
            for (Command command : List.of(put, put, new Compact(3))) {
                store.apply(command, Long.MAX_VALUE);
            }

            dispatcher.onBatchApplied();

            assertThat(pins.poll(30, TimeUnit.SECONDS)).isEqualTo(3);
        }
    }

    private static void awaitWatched(WatchDispatcher dispatcher) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!dispatcher.watches().isWatched()) {
            assertThat(System.nanoTime()).isLessThan(end);
            dispatcher.wake();
        }
    }

    private static final class IgnoringListener implements Watcher.Listener {
        @Override
        public boolean events(List<Event> events, long revision) {
            return true;
        }

        @Override
        public void compacted(long compactRevision) {}
    }

    @Test
    @SuppressWarnings("NullAway") // The call needs no executor.
    void stopsCallThatRegistersAfterClose() {
        WatchDispatcher dispatcher =
                new WatchDispatcher(this::store, () -> 0, TestHttpServer.newAccount());
        dispatcher.close();
        EmbeddedChannel loop = new EmbeddedChannel();
        AtomicBoolean stopped = new AtomicBoolean();
        new FakeCallContext(loop.eventLoop())
                .runInContext(() ->
                        dispatcher.register(
                                new WatchingCall(null, dispatcher, new IgnoringClient()) {
                                    @Override
                                    protected void enforcePermissions() {}

                                    @Override
                                    protected void onEnded() {
                                        stopped.set(true);
                                    }
                                }));
        assertThat(dispatcher.watchingCalls()).hasValue(1);
        loop.runPendingTasks();
        assertThat(stopped).isTrue();
        assertThat(dispatcher.watchingCalls()).hasValue(0);
    }

    private static final class IgnoringClient implements ResponseStream<Object> {
        @Override
        public void onNext(Object response) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}

        @Override
        public boolean isReady() {
            return false;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void request(int messages) {}
    }
}
