package io.jangada.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.PieceWriter;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Put;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.StoredEvents;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;
import io.jangada.server.etcd.rpc.ProtobufResponses;
import io.jangada.server.support.FakeCallContext;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** What a stream's sender holds for a client that reads, and for one that does not. */
final class WatchSenderTest {
    private static final Value VALUE = Value.of("v".repeat(1 << 20));

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private MemoryAccount memory = new MemoryAccount(32 << 20, "get more", () -> 0);
    private final WatchDispatcher dispatcher =
            new WatchDispatcher(Store::inMemory, () -> 0, memory);

    @AfterEach
    void stop() {
        loop.shutdownNow();
        dispatcher.close();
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
        watches.add(new Watcher(KeyRange.ALL, store.revision() + 1, listener));
        store.apply(DeleteRange.of(KeyRange.ALL), Long.MAX_VALUE);
        while (watches.doWork()) {}
        current[0] = Store.inMemory();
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
        for (MemoryKind kind : MemoryKind.values()) {
            assertThat(onLoop(() -> memory.usedBytes(kind))).as(kind.label()).isZero();
        }
    }

    private static EncodedWatchResponse response(int bytes) {
        return EncodedWatchResponse.of(
                head().toBuilder().setCancelReason("v".repeat(bytes)).build());
    }

    /** Takes all memory of a kind, that for small reservations too. */
    private List<Reservation> fill(MemoryKind kind) {
        List<Reservation> held = new ArrayList<>();
        for (long bytes = 1 << 20; bytes > 0; bytes /= 2) {
            do {
                held.add(memory.newClient().newReservation(kind));
            } while (held.getLast().tryResize(bytes));
        }
        return held;
    }

    @Test
    void sendsALargeResponseAsProtobufEncodesIt() throws Exception {
        Store store = storeOnDisk();
        StoredEvents events = deleteLarge(store, 5);
        WatchResponse.Builder expected = head().toBuilder();
        events.load().forEach(event -> expected.addEvents(ProtobufResponses.event(event)));
        Client client = new Client(Integer.MAX_VALUE);
        client.queue(events);

        await(client.firstMessage);
        await(whenUnpinned(store));
        ByteString message =
                onLoop(() -> client.received.substring(MessageEncoder.GRPC_PREFIX_BYTES));
        assertThat(message.equals(expected.build().toByteString())).isTrue();
        assertThat(client.largestWrite).isEqualTo(64 << 10);
    }

    @Test
    void pinCountsForTheStallRuleAndEndsWithTheStream() throws Exception {
        Store store = storeOnDisk();
        Client client = new Client(3);
        assertThat(onLoop(client.call.memory()::pinsHistory)).isFalse();
        client.queue(deleteLarge(store, 5));
        assertThat(onLoop(client.call.memory()::pinsHistory)).isTrue();

        client.end();
        await(whenUnpinned(store));
        assertNothingIsReserved();
    }

    @Test
    void everyHolderOfASharedResponseIsInTheWayOfOthers() {
        EncodedWatchResponse shared = response(1 << 20);
        List<Client> clients = List.of(new Client(0), new Client(0));
        assertThat(clients).allMatch(client -> client.offer(shared));
        assertThat(clients).noneMatch(client -> onLoop(client.call.memory()::isContended));

        assertThat(new Client(1).offer(response(14 << 20))).isFalse();
        assertThat(clients).allMatch(client -> onLoop(client.call.memory()::isContended));
        clients.forEach(Client::end);
        assertNothingIsReserved();
    }

    @Test
    void sharedResponseCountsOnceAndSendBuffersStayBounded() {
        EncodedWatchResponse shared = response(200 << 10);
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            clients.add(new Client(2));
            assertThat(clients.getLast().offer(shared)).isTrue();
        }
        long sendBufferBytes = clients.stream().mapToLong(each -> each.largestWrite).sum();
        assertThat(memory.usedBytes(MemoryKind.EVENTS))
                .isEqualTo(shared.heapBytes() + sendBufferBytes);
        long shortWrites = clients.stream().filter(each -> each.largestWrite == 4 << 10).count();
        long eighth = memory.bytesMax(MemoryKind.EVENTS) / 8;
        assertThat(sendBufferBytes - (shortWrites << 12)).isLessThanOrEqualTo(eighth);
        assertThat(clients.getFirst().largestWrite).isEqualTo(64 << 10);
        assertThat(clients.getLast().largestWrite).isEqualTo(4 << 10);
        clients.forEach(Client::end);
        assertThat(dispatcher.longWrites.availablePermits()).isEqualTo(eighth);
    }

    @Test
    void writeEndsWithAWholeResponseUnlessOneIsLongerThanIt() {
        Client client = new Client(0);
        EncodedWatchResponse medium = response(40 << 10);
        EncodedWatchResponse longer = response(100 << 10);
        assertThat(List.of(medium, medium, longer, medium, response(9))).allMatch(client::offer);
        client.writesLeft = Integer.MAX_VALUE;
        client.flush();
        assertThat(client.messagesOfWrites).containsExactly(1, 1, 0, 1, 2);
        assertNothingIsReserved();
    }

    @Test
    void readerGetsShortEventsWhileAllMemoryIsTaken() {
        List<Reservation> _ = fill(MemoryKind.EVENTS);
        Client reader = new Client(Integer.MAX_VALUE);
        Client stalled = new Client(0);
        for (int i = 0; i < 10; i++) {
            EncodedWatchResponse event = response(1500);
            assertThat(stalled.offer(event)).isEqualTo(i == 0);
            assertThat(reader.offer(event)).isTrue();
        }
        assertThat(reader.received.size()).isGreaterThan(15_000);
    }

    @Test
    void streamHoldsLittleThatIsNotChargedWhileStreamsAreFullToo() {
        List<Reservation> _ = fill(MemoryKind.STREAMS);
        List<Reservation> _ = fill(MemoryKind.EVENTS);
        assertThat(new Client(Integer.MAX_VALUE).offer(response(200))).isTrue();
        assertThat(new Client(Integer.MAX_VALUE).offer(response(1500))).isFalse();
    }

    @Test
    void onlyAStreamThatIsReadWaitsForMemory() throws Exception {
        List<Reservation> held = fill(MemoryKind.EVENTS);
        Client reader = new Client(Integer.MAX_VALUE);
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        for (Client client : List.of(new Client(0), reader)) {
            assertThat(client.offer(response(100 << 10))).isFalse();
            assertThat(
                            onLoop(() ->
                                    client.queue.tryResume(
                                            client.isReady(), () -> resumed.complete(true))))
                    .isFalse();
        }
        assertThat(memory.waiterCount(MemoryKind.EVENTS)).isOne();

        held.forEach(Reservation::close);
        await(resumed);
        assertThat(reader.offer(response(100 << 10))).isTrue();
        await(reader.firstMessage);
        assertNothingIsReserved();
    }

    @Test
    void clientThatHasReadPassesThoseThatMayBeStalled() throws Exception {
        Client reader = new Client(Integer.MAX_VALUE);
        assertThat(reader.offer(response(400 << 10))).isTrue();
        List<Reservation> held = fill(MemoryKind.EVENTS);
        for (int i = 0; i < 20; i++) {
            assertThat(
                            memory.newClient()
                                    .newReservation(MemoryKind.EVENTS)
                                    .resizeOrWait(290 << 10, () -> {}))
                    .isFalse();
        }
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        assertThat(reader.offer(response(300 << 10))).isFalse();
        assertThat(onLoop(() -> reader.queue.tryResume(true, () -> resumed.complete(true))))
                .isFalse();

        // Timers of the event loop run in order.
        var _ = loop.schedule(held.getFirst()::close, 1, TimeUnit.SECONDS);
        assertThat(await(resumed)).isTrue();
    }

    @Test
    void largeResponseWaitsForMemory() throws Exception {
        List<Reservation> held = fill(MemoryKind.EVENTS);
        Client client = new Client(Integer.MAX_VALUE);
        client.queue(deleteLarge(storeOnDisk(), 5));
        assertThat(memory.waiterCount(MemoryKind.EVENTS)).isOne();
        held.forEach(Reservation::close);
        await(client.firstMessage);
    }

    @Test
    void cancelsTheWatcherOfAnEventThatCanNeverBeSent() throws Exception {
        memory = new MemoryAccount(2 << 20, "get more", () -> 0);
        Store store = storeOnDisk();
        Client client = new Client(Integer.MAX_VALUE);
        client.queue(deleteLarge(store, 5));
        assertThat(await(client.cancelled)).contains("revision 9", "limit of 1048576", "get more");
        await(whenUnpinned(store));
        assertNothingIsReserved();
    }

    /** A store on the heap holds the one value once. */
    @Test
    void twoGibibytesNeedFragments() throws Exception {
        Client client = new Client(Integer.MAX_VALUE);
        client.queue(deleteLarge(Store.inMemory(), 2050));
        assertThat(await(client.cancelled)).contains("2 GiB", "fragment");

        try (LargeWatchResponse fragmented =
                new LargeWatchResponse(deleteLarge(Store.inMemory(), 2050), head(), 3 << 20)) {
            long bytes = 0;
            LargeWatchResponse.Part part;
            do {
                part = requireNonNull(fragmented.measureStep());
                assertThat(part.events()).isEqualTo(2);
                bytes += part.layout().bytes();
            } while (!fragmented.isMeasured());
            assertThat(bytes).isGreaterThan(StreamedMessage.BYTES_MAX);
        }
    }

    /** A gRPC client that takes a given number of writes, with its sender. */
    private final class Client implements ResponseStream<Object>, WatchSender.Owner {
        final CompletableFuture<Boolean> firstMessage = new CompletableFuture<>();
        final Call call = new Call();
        final CompletableFuture<String> cancelled = new CompletableFuture<>();
        ByteString received = ByteString.EMPTY;
        final List<Integer> messagesOfWrites = new ArrayList<>();
        int largestWrite;

        private final WatchSendQueue queue;
        private final WatchSender sender;
        private int writesLeft;
        private boolean streaming;

        Client(int writes) {
            writesLeft = writes;
            queue = new WatchSendQueue(call, dispatcher.eventsWaiting);
            sender = new WatchSender(queue, dispatcher.longWrites, this, call, this);
        }

        void queue(StoredEvents events) {
            assertThat(
                            queue.tryStageLarge(
                                    subscription(),
                                    new LargeWatchResponse(events, head(), Long.MAX_VALUE)))
                    .isTrue();
            flush();
        }

        boolean offer(EncodedWatchResponse response) {
            boolean accepted = queue.hasRoom() && queue.tryStage(subscription(), response);
            flush();
            return accepted;
        }

        void end() {
            CompletableFuture.runAsync(
                            () -> {
                                sender.close();
                                sender.releaseLastWrite();
                            },
                            loop)
                    .join();
        }

        @SuppressWarnings("NullAway") // The sender never reaches the stream through its watcher.
        private static WatchSubscription subscription() {
            return new WatchSubscription(
                    null, 3, WatchCreateRequest.getDefaultInstance(), 0, KeyRange.ALL, 1);
        }

        private void flush() {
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
        public void onNext(Object output) {
            if (output instanceof MessageBatch batch) {
                messagesOfWrites.add(batch.messages());
                take(batch.encode(UnpooledByteBufAllocator.DEFAULT), batch.messages() > 0);
                return;
            }
            streaming = true;
            PieceWriter.Sink sink =
                    (piece, _, last) -> {
                        take(piece, last);
                        Promise<Boolean> taken = ImmediateEventExecutor.INSTANCE.newPromise();
                        return writesLeft > 0 ? taken.setSuccess(true) : taken;
                    };
            StreamedMessage message = (StreamedMessage) output;
            var _ =
                    new PieceWriter(
                                    message,
                                    MessageEncoder.grpc(message.layout),
                                    UnpooledByteBufAllocator.DEFAULT,
                                    loop,
                                    sink)
                            .start()
                            .thenRun(() -> {
                                streaming = false;
                                sender.drain();
                            });
        }

        private void take(ByteBuf bytes, boolean endsMessage) {
            writesLeft--;
            largestWrite = Math.max(largestWrite, bytes.readableBytes());
            received = received.concat(ByteString.copyFrom(bytes.nioBuffer()));
            bytes.release();
            if (endsMessage) {
                firstMessage.complete(true);
            }
        }

        @Override
        public boolean isReady() {
            return writesLeft > 0 && !streaming;
        }

        @Override
        public void onDrained() {}

        @Override
        public void onEventsSent(WatchSubscription watcher, int events, int bytes) {}

        @Override
        public void onUnsendable(WatchSubscription watcher, long revision, String reason) {
            cancelled.complete(reason);
        }

        @Override
        public void fail(Status status) {
            sender.close();
            firstMessage.completeExceptionally(status.asException());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void request(int count) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }

    private final class Call extends FakeCallContext {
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
                callMemory = new CallSlot(memory.newClient(), eventLoop()).memory();
            }
            return callMemory;
        }

        @Override
        public boolean hasEnded() {
            return false;
        }

        @Override
        public void whenEnded(Runnable action) {}
    }
}
