package io.jangada.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.memory.HeapPool;
import io.jangada.server.memory.HeapPool.Use;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The wait of gRPC requests for their turn, with the default heap. */
final class RequestCounterTest {
    private static final long HEAP = 200 << 20;
    private static final int PUT_BYTES = (1 << 20) + 100;

    /** As many as fit into a sixteenth of the heap. */
    private static final int PROCESSED = 12;

    private final HeapPool pool = new HeapPool(HEAP);
    private final RequestMemoryLimit limit = RequestMemoryLimit.of(HEAP, pool);

    /** Provides an event loop whose tasks and clock the test drives. */
    private final EmbeddedChannel loop = new EmbeddedChannel();

    private enum State {
        WAITING,
        STARTED,
        REJECTED
    }

    private final class Call {
        final RequestCounter counter = new RequestCounter(limit, loop.eventLoop());
        State state = counter.tryAdd(PUT_BYTES) ? State.WAITING : State.REJECTED;

        void complete() {
            if (state == State.WAITING) {
                counter.awaitTurn(hasTurn -> state = hasTurn ? State.STARTED : State.REJECTED);
            }
        }
    }

    /** All requests arrive before the first is complete. */
    private List<Call> receive(int count) {
        loop.freezeTime();
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(new Call());
        }
        calls.forEach(Call::complete);
        return calls;
    }

    @Test
    void fiftyPutsOfOneMibTakeTurnsInOrder() {
        List<Call> calls = receive(50);
        for (int i = 0; i < calls.size(); i++) {
            int started = Math.min(calls.size(), i + PROCESSED);
            assertThat(calls.subList(0, started)).allMatch(call -> call.state == State.STARTED);
            assertThat(calls.subList(started, calls.size()))
                    .allMatch(call -> call.state == State.WAITING);
            calls.get(i).counter.release();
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
        assertThat(last.state).isEqualTo(State.WAITING);
        loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();
        loop.runPendingTasks();
        assertThat(last.state).isEqualTo(State.REJECTED);
        assertThat(pool.bytesMax(Use.REQUESTS) - pool.freeBytes(Use.REQUESTS))
                .isEqualTo((long) PROCESSED * PUT_BYTES);
    }

    @Test
    void dropsTheBytesOfACallThatEndsWhileItWaits() {
        Call last = receive(PROCESSED + 1).getLast();
        last.counter.release();
        loop.runPendingTasks();
        assertThat(last.state).isEqualTo(State.REJECTED);
        assertThat(loop.runScheduledPendingTasks()).as("the next timer").isEqualTo(-1);
    }

    @Test
    void rejectsAtOnceWhatWatchersLeaveNoRoomFor() {
        pool.track(Use.WATCHES, () -> pool.bytesMax(Use.WATCHES));
        List<Call> calls = receive(PROCESSED + 1);
        assertThat(calls.getLast().state).isEqualTo(State.REJECTED);
        assertThat(calls.subList(0, PROCESSED)).allMatch(call -> call.state == State.STARTED);
    }

    @Test
    void countsTheFirstBytesOnceTheRequestIsLarge() {
        RequestCounter counter = new RequestCounter(limit, loop.eventLoop());
        assertThat(counter.tryAdd((int) RequestMemoryLimit.UNCOUNTED_BYTES)).isTrue();
        assertThat(pool.freeBytes(Use.REQUESTS)).isEqualTo(pool.bytesMax(Use.REQUESTS));
        assertThat(counter.tryAdd(1)).isTrue();
        assertThat(pool.bytesMax(Use.REQUESTS) - pool.freeBytes(Use.REQUESTS))
                .isEqualTo(RequestMemoryLimit.UNCOUNTED_BYTES + 1);
    }
}
