package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.server.TestHttpServer;
import io.jangada.server.memory.CallMemory;
import io.jangada.server.memory.HeapPool;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.server.streaming.MessageLayout;
import io.jangada.server.streaming.StreamedMessage;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLSession;

/** Of 800,000 bytes, 100,000 are for small responses and 600,000 for any. */
final class ResponseMemoryTest {
    private static final Duration SOON = Duration.ofMillis(10);
    private static final Duration NEVER = Duration.ofHours(1);

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private ResponseMemory memory = memory(NEVER, NEVER, NEVER);

    private static ResponseMemory memory(Duration wait, Duration underPressure, Duration stall) {
        return new ResponseMemory(
                800_000, new ResponseMemory.Timeouts(wait, underPressure, stall), "raise --flag");
    }

    @AfterEach
    void stopLoop() {
        loop.shutdownNow();
    }

    private static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private Call holding(long bytes) {
        Call call = new Call();
        assertThat(call.reservation.tryResize(bytes)).isTrue();
        return call;
    }

    @Test
    void largeResponsesShareTheirPartUntilTheirCallsEnd() {
        Call first = holding(400_000);
        assertThat(new Call().reservation.tryResize(400_000)).isFalse();
        first.end();
        holding(400_000).end();
        assertThat(memory.reservedBytes()).isZero();
    }

    @Test
    void largestResponseLeavesRoomForSmallOnesAndWrites() {
        holding(Long.MAX_VALUE);
        int small = 0;
        while (new Call().reservation.tryResize(1000)) {
            small++;
        }
        assertThat(small).isEqualTo(100);

        int writes = 0;
        for (; memory.admitsWrite(); writes++) {
            new Call().reservation.forceGrowTo(1000);
        }
        assertThat(writes).isEqualTo(100);
        assertThat(memory.exhausted()).hasMessageContainingAll("RESOURCE_EXHAUSTED", "--flag");
    }

    @Test
    void waiterGetsTheMemoryOfACallThatEnds() {
        Call first = holding(400_000);
        Call gone = new Call();
        CompletableFuture<Boolean> never = gone.awaitBytes(500_000);
        CompletableFuture<Boolean> granted = new Call().awaitBytes(300_000);
        gone.end();
        assertThat(granted).isNotDone();

        first.end();
        assertThat(await(granted)).isTrue();
        assertThat(never).isNotDone();
        assertThat(memory.reservedBytes()).isEqualTo(300_000);
    }

    @Test
    void waitEnds() {
        memory = memory(SOON, NEVER, NEVER);
        Call first = holding(400_000);
        assertThat(await(new Call().awaitBytes(300_000))).isFalse();
        first.end();
        assertThat(memory.reservedBytes()).isZero();
    }

    @Test
    void stalledClientLosesItsMemoryOnlyToAWaiter() throws Exception {
        memory = memory(NEVER, SOON, SOON);
        Call stalled = holding(400_000);
        stalled.reservation.watchWhole();
        loop.schedule(() -> {}, 5 * SOON.toMillis(), TimeUnit.MILLISECONDS).get();
        assertThat(stalled.wasReset).isNotDone();

        // This client does not read its socket, so only closing it ends the call.
        assertThat(await(new Call().awaitBytes(300_000))).isTrue();
        assertThat(stalled.wasReset).isDone();
        assertThat(stalled.hasEnded()).isTrue();
    }

    @Test
    void stalledClientLosesAStreamedResponseWithoutPressure() {
        memory = memory(NEVER, SOON, SOON);
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Call stalled = holding(1000);
        stalled.reservation.watchStreamed(
                new StreamedMessage(
                        new MessageLayout(RangeResponse.getDescriptor()),
                        loop,
                        Status::fromThrowable,
                        () -> released.complete(true)));

        assertThat(await(released)).isTrue();
        assertThat(stalled.wasReset).isDone();
    }

    private final class Call extends CallContext {
        private @Nullable CallMemory callMemory;
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        final CompletableFuture<Boolean> wasReset = new CompletableFuture<>();
        final ResponseReservation reservation = memory.newReservation(this);

        CompletableFuture<Boolean> awaitBytes(long bytes) {
            CompletableFuture<Boolean> granted = new CompletableFuture<>();
            reservation.awaitResize(bytes, granted::complete);
            return granted;
        }

        void end() {
            ended.complete(true);
        }

        @Override
        public void reset() {
            wasReset.complete(true);
        }

        @Override
        public void closeConnection() {
            end();
        }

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
            return ended.isDone();
        }

        @Override
        public void whenEnded(Runnable action) {
            var _ = ended.thenRun(action);
        }
    }

    @Test
    void largeResponsesGetWhatLeasesLeaveOfThePool() {
        long heap = 200 << 20;
        HeapPool pool = new HeapPool(heap);
        ResponseMemory shared =
                ResponseMemory.of(
                        MemoryBudget.of(0, 0, heap, MemoryBudget.HeapSource.BUDGET), pool);
        assertThat(shared.freeBytes()).isEqualTo(shared.reservationBytesMax());
        pool.track(HeapPool.Use.LEASES, () -> pool.bytesMax(HeapPool.Use.LEASES));
        assertThat(shared.freeBytes()).isEqualTo(heap / 8);
        assertThat(shared.general.tryAdd(heap / 8)).isTrue();
        assertThat(shared.general.tryAdd(1)).isFalse();
        assertThat(shared.small.tryAdd(1)).isTrue();
    }
}
