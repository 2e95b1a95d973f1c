package io.jangada.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.Put;
import io.jangada.kv.Span;
import io.jangada.kv.Store;
import io.jangada.kv.StoredEvents;
import io.jangada.kv.Value;
import io.jangada.kv.Watcher;
import io.jangada.kv.Watches;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.server.TestHttpServer;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.memory.CallMemory;
import io.jangada.server.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import javax.net.ssl.SSLSession;

/** What a stream's sender holds for a client that reads, and for one that does not. */
final class WatchSenderTest {
    private static final long CHECK_NANOS = 1_000_000;
    private static final Value VALUE = Value.of("v".repeat(1 << 20));

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private WatchMemory memory = WatchMemory.of(64 << 20, 16 << 20, "get more");

    @AfterEach
    void stop() {
        loop.shutdownNow();
    }

    private <T> T onLoop(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, loop).join();
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    /** Deletes {@code keys} large values, and returns the events. Nothing else pins the store. */
    private static StoredEvents deleteLarge(Store store, int keys) {
        Store[] current = {store};
        Watches watches = new Watches(() -> current[0]);
        for (int i = 0; i < keys; i++) {
            store.apply(Put.of(Key.of("k" + i), VALUE), Long.MAX_VALUE);
        }
        List<StoredEvents> large = new ArrayList<>();
        Watcher.Listener listener =
                new Watcher.Listener() {
                    @Override
                    public boolean events(List<Event> events, long revision) {
                        throw new AssertionError("the revision is small");
                    }

                    @Override
                    public boolean largeEvents(StoredEvents events, long revision) {
                        return large.add(events);
                    }

                    @Override
                    public void compacted(long compactRevision) {}
                };
        watches.add(new Watcher(Span.ALL, store.revision() + 1, listener));
        store.apply(DeleteRange.of(Span.ALL), Long.MAX_VALUE);
        while (watches.doWork()) {}
        current[0] = new Store();
        assertThat(watches.doWork()).isFalse();
        return large.getFirst();
    }

    private static Store storeOnDisk() {
        return Store.open(new MemoryEngineDirectory().create(), 0);
    }

    private static CompletableFuture<Boolean> whenUnpinned(Store store) {
        CompletableFuture<Boolean> unpinned = new CompletableFuture<>();
        store.retire(() -> unpinned.complete(true));
        return unpinned;
    }

    private static WatchResponse head() {
        return WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(9))
                .setWatchId(3)
                .build();
    }

    private void assertNothingIsReserved() {
        assertThat(onLoop(() -> memory.queued().reservedBytes())).isZero();
        assertThat(onLoop(() -> memory.transfers().reservedBytes())).isZero();
    }

    @Test
    void sendsALargeResponseAsProtobufEncodesIt() throws Exception {
        Store store = storeOnDisk();
        StoredEvents events = deleteLarge(store, 5);
        WatchResponse.Builder expected = head().toBuilder();
        events.load().forEach(event -> expected.addEvents(ResponseMapper.event(event, true)));
        Client client = new Client(Integer.MAX_VALUE);
        client.queue(events);

        await(client.firstMessage);
        await(whenUnpinned(store));
        ByteString message =
                onLoop(() -> client.received.substring(WatchResponseBatch.PREFIX_BYTES));
        assertThat(message.equals(expected.build().toByteString())).isTrue();
        assertThat(client.largestWrite).isEqualTo(64 << 10);
    }

    @Test
    void stalledClientLosesItsPin() throws Exception {
        Store store = storeOnDisk();
        Client client = new Client(3);
        long start = System.nanoTime();
        client.queue(deleteLarge(store, 5));

        assertThat(await(client.aborted)).isSameAs(WatchSender.TOO_SLOW);
        assertThat(System.nanoTime() - start)
                .isGreaterThan(WatchSender.PINNED_CHECKS_MAX * CHECK_NANOS);
        await(whenUnpinned(store));
        assertNothingIsReserved();
    }

    @Test
    void stalledClientKeepsItsResponsesUntilOthersLackMemory() throws Exception {
        Client client = new Client(1);
        client.queue(
                EncodedWatchResponse.of(
                        head().toBuilder().setCancelReason(VALUE.toString()).build()));
        // Timers of the event loop run in order, so this many checks have passed afterwards.
        for (int i = 0; i < 4 * WatchSender.PINNED_CHECKS_MAX; i++) {
            loop.schedule(() -> {}, CHECK_NANOS, TimeUnit.NANOSECONDS).get();
        }
        assertThat(client.aborted).isNotDone();

        assertThat(memory.queued().tryReserve(Integer.MAX_VALUE)).isFalse();
        assertThat(await(client.aborted)).isSameAs(WatchSender.TOO_SLOW);
        assertNothingIsReserved();
    }

    @Test
    void sharedResponseCountsOnceAndSendBuffersStayBounded() {
        EncodedWatchResponse shared =
                EncodedWatchResponse.of(
                        head().toBuilder().setCancelReason(VALUE.toString()).build());
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            clients.add(new Client(2, TimeUnit.HOURS.toNanos(1)));
            clients.getLast().queue(shared);
        }
        assertThat(memory.queued().reservedBytes()).isBetween(1L << 20, 2L << 20);
        assertThat(memory.sendBuffers().reservedBytes())
                .isLessThanOrEqualTo(memory.sendBuffers().bytesMax() + (64 << 10));
        assertThat(clients.getLast().largestWrite).isEqualTo(4 << 10);
    }

    @Test
    void cancelsTheWatcherOfAnEventThatCanNeverBeSent() throws Exception {
        memory = WatchMemory.of(8 << 20, 16 << 20, "get more");
        Store store = storeOnDisk();
        Client client = new Client(Integer.MAX_VALUE);
        client.queue(deleteLarge(store, 5));
        assertThat(await(client.cancelled)).contains("revision 9", "limit of 2097152", "get more");
        await(whenUnpinned(store));
        assertNothingIsReserved();
    }

    /** A store on the heap holds the one value once. */
    @Test
    void twoGibibytesNeedFragments() throws Exception {
        Client client = new Client(Integer.MAX_VALUE);
        client.queue(deleteLarge(new Store(), 2050));
        assertThat(await(client.cancelled)).contains("2 GiB", "fragment");

        try (LargeWatchResponse fragmented =
                new LargeWatchResponse(deleteLarge(new Store(), 2050), head(), 3 << 20)) {
            long bytes = 0;
            LargeWatchResponse.Part part;
            do {
                part = requireNonNull(fragmented.measureStep());
                assertThat(part.events()).isEqualTo(2);
                bytes += part.layout().bytes();
            } while (!part.last());
            assertThat(bytes).isGreaterThan(StreamedMessage.BYTES_MAX);
        }
    }

    /** A gRPC client that takes a given number of writes, with its sender. */
    private final class Client extends ServerCallStreamObserver<WatchOutput>
            implements WatchSender.Owner {
        final CompletableFuture<Boolean> firstMessage = new CompletableFuture<>();
        final CompletableFuture<Status> aborted = new CompletableFuture<>();
        final CompletableFuture<String> cancelled = new CompletableFuture<>();
        ByteString received = ByteString.EMPTY;
        int largestWrite;

        private final WatchSendQueue queue;
        private final WatchSender sender;
        private int writesLeft;

        Client(int writes) {
            this(writes, CHECK_NANOS);
        }

        Client(int writes, long checkNanos) {
            writesLeft = writes;
            try (WatchDispatcher dispatcher =
                    new WatchDispatcher(Store::new, () -> 0, memory, checkNanos)) {
                queue = dispatcher.newSendQueue();
                sender = new WatchSender(dispatcher, queue, this, new Call(), this);
            }
        }

        void queue(StoredEvents events) {
            queue(
                    WatchSendQueue.Entry.of(
                            subscription(),
                            3,
                            new LargeWatchResponse(events, head(), Long.MAX_VALUE)));
        }

        void queue(EncodedWatchResponse response) {
            queue(new WatchSendQueue.Entry(subscription(), 3, response, null));
        }

        @SuppressWarnings("NullAway") // The sender never reaches the stream through its watcher.
        private static WatchSubscription subscription() {
            return new WatchSubscription(
                    null, 3, WatchCreateRequest.getDefaultInstance(), 0, Span.ALL, 1);
        }

        private void queue(WatchSendQueue.Entry entry) {
            queue.stage(entry);
            List<WatchSendQueue.Entry> staged = queue.takeStaged();
            CompletableFuture.runAsync(
                            () -> {
                                staged.forEach(queue::add);
                                sender.drain();
                            },
                            loop)
                    .join();
        }

        @Override
        public void onNext(WatchOutput output) {
            writesLeft--;
            ByteBuf bytes = output.encode(UnpooledByteBufAllocator.DEFAULT);
            largestWrite = Math.max(largestWrite, bytes.readableBytes());
            received = received.concat(ByteString.copyFrom(bytes.nioBuffer()));
            bytes.release();
            if (output.messages() > 0) {
                firstMessage.complete(true);
            }
        }

        @Override
        public boolean isReady() {
            return writesLeft > 0;
        }

        @Override
        public void onDrained() {}

        @Override
        public void onUnsendable(WatchSubscription watcher, long revision, String reason) {
            cancelled.complete(reason);
        }

        @Override
        public void abort(Status status) {
            sender.close();
            aborted.complete(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }

    private final class Call extends CallContext {
        private @Nullable CallMemory callMemory;

        @Override
        public ScheduledExecutorService eventLoop() {
            return loop;
        }

        @Override
        public Executor blockingExecutor() {
            return loop;
        }

        @Override
        public synchronized CallMemory memory() {
            if (callMemory == null) {
                callMemory =
                        new CallMemory(
                                TestHttpServer.newAccount().newClient(),
                                eventLoop(),
                                0,
                                () -> false);
            }
            return callMemory;
        }

        @Override
        public InetAddress clientAddress() {
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public @Nullable SSLSession sslSession() {
            return null;
        }

        @Override
        public boolean hasEnded() {
            return false;
        }

        @Override
        public void reset() {}

        @Override
        public void closeConnection() {}

        @Override
        public void whenEnded(Runnable action) {}
    }
}
