package io.jangada.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpRequestWriter;

import io.jangada.server.memory.HeapPool;
import io.jangada.server.memory.HeapPool.Use;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The wait of gRPC requests for their turn, with the default heap. */
final class RequestCounterTest {
    private static final long HEAP = 200 << 20;
    private static final HttpData PUT = HttpData.wrap(new byte[(1 << 20) + 100]);

    /** As many as fit into a sixteenth of the heap. */
    private static final int PROCESSED = 12;

    private final RuntimeException busy = new IllegalStateException("busy");
    private final HeapPool pool = new HeapPool(HEAP);
    private final RequestMemoryLimit limit = RequestMemoryLimit.of(HEAP, pool);

    /** Provides an event loop whose tasks and clock the test drives. */
    private final EmbeddedChannel loop = new EmbeddedChannel();

    private final class Call implements Subscription {
        final RequestMemoryLimit.Reservation reservation = limit.newWaitingReservation();
        final HttpRequestWriter request = HttpRequest.streaming(HttpMethod.POST, "/");
        final RequestCounter counter =
                new RequestCounter(reservation, request, busy, loop.eventLoop());

        @Override
        public void request(long count) {}

        @Override
        public void cancel() {}

        void assertRejected() {
            assertThatThrownBy(() -> request.collect().get(1, TimeUnit.MINUTES)).hasCause(busy);
        }
    }

    /** All requests arrive before the first is complete. */
    private List<Call> receive(int count) {
        loop.freezeTime();
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Call call = new Call();
            call.counter.onSubscribe(call);
            call.counter.onNext(PUT);
            calls.add(call);
        }
        calls.forEach(call -> call.counter.onComplete());
        return calls;
    }

    @Test
    void fiftyPutsOfOneMibTakeTurnsInOrder() throws Exception {
        List<Call> calls = receive(50);
        for (int i = 0; i < calls.size(); i++) {
            int started = Math.min(calls.size(), i + PROCESSED);
            assertThat(calls.subList(0, started)).noneMatch(call -> call.request.isOpen());
            assertThat(calls.subList(started, calls.size()))
                    .allMatch(call -> call.request.isOpen());
            assertThat(calls.get(i).request.collect().get(1, TimeUnit.MINUTES)).hasSize(1);
            calls.get(i).reservation.release();
            loop.runPendingTasks();
        }
        assertThat(pool.freeBytes(Use.REQUESTS)).isEqualTo(pool.bytesMax(Use.REQUESTS));
        assertThat(loop.runScheduledPendingTasks()).as("the next timer").isEqualTo(-1);
    }

    @Test
    void rejectsARequestThatGetsNoTurnInTime() {
        Call last = receive(PROCESSED + 1).getLast();
        loop.advanceTimeBy(4999, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();
        assertThat(last.request.isOpen()).isTrue();
        loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();
        loop.runPendingTasks();
        last.assertRejected();
        assertThat(pool.bytesMax(Use.REQUESTS) - pool.freeBytes(Use.REQUESTS))
                .isEqualTo((long) PROCESSED * PUT.length());
    }

    @Test
    void dropsTheBytesOfACallThatEndsWhileItWaits() {
        Call last = receive(PROCESSED + 1).getLast();
        last.reservation.release();
        loop.runPendingTasks();
        last.assertRejected();
        assertThat(loop.runScheduledPendingTasks()).as("the next timer").isEqualTo(-1);
    }

    @Test
    void rejectsAtOnceWhatWatchersLeaveNoRoomFor() {
        pool.track(Use.WATCHES, () -> pool.bytesMax(Use.WATCHES));
        List<Call> calls = receive(PROCESSED + 1);
        calls.getLast().assertRejected();
        assertThat(calls.subList(0, PROCESSED))
                .allMatch(call -> call.request.collect().join().size() == 1);
    }
}
