package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.ClientMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

final class ProposalQueueTest {
    private static final String BUSY = "busy";
    private static final String APPLIED = "applied";

    private final MemoryAccount account = new MemoryAccount(128 << 20, "", () -> 0);
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private int room;
    private int leaderRefusals;
    private long nowNanos;
    private final ProposalQueue<TestWrite> queue =
            new ProposalQueue<>(this::propose, () -> room == 0, () -> nowNanos);

    private final class TestWrite extends ProposalQueue.Write {
        final List<String> outcomes = new ArrayList<>();
        private final CallMemory call;

        TestWrite(CallMemory call) {
            this.call = call;
        }

        @Override
        protected CallMemory memory() {
            return call;
        }

        @Override
        protected ScheduledExecutorService eventLoop() {
            return loop.eventLoop();
        }

        @Override
        protected void refuse() {
            outcomes.add(BUSY);
        }
    }

    private CallMemory newCall(ClientMemory client) {
        CallMemory call = new CallSlot(client, loop.eventLoop()).memory();
        assertThat(call.slot().tryTakeSlot(0)).isTrue();
        return call;
    }

    private CallMemory lastOfCalls(int count) {
        ClientMemory client = account.newClient();
        for (int i = 1; i < count; i++) {
            var _ = newCall(client);
        }
        return newCall(client);
    }

    private List<String> write(CallMemory call) {
        TestWrite write = new TestWrite(call);
        queue.submit(List.of(write));
        return write.outcomes;
    }

    private void propose(List<TestWrite> writes) {
        for (TestWrite write : writes) {
            if (room > 0 && leaderRefusals-- <= 0) {
                room--;
                write.outcomes.add(APPLIED);
            } else if (!queue.tryWaitAgain(write)) {
                write.refuse();
            }
        }
    }

    private void poll() {
        loop.advanceTimeBy(ProposalQueue.POLL_MILLIS, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();
    }

    @Test
    void connectionWithFewCallsGetsTheNextRoomWhileOneWithManyIsRefused() {
        List<String> light = write(lastOfCalls(4));
        assertThat(write(lastOfCalls(5))).containsExactly(BUSY);
        assertThat(light).isEmpty();

        room = 1;
        assertThat(write(lastOfCalls(5))).containsExactly(BUSY);
        poll();
        assertThat(light).containsExactly(APPLIED);
    }

    @Test
    void writeThatLosesTheRoomToItsOwnBatchGetsTheNextRoom() {
        room = 1;
        TestWrite heavy = new TestWrite(lastOfCalls(5));
        TestWrite light = new TestWrite(lastOfCalls(1));
        queue.submit(List.of(heavy, light));
        assertThat(heavy.outcomes).containsExactly(APPLIED);

        room = 1;
        assertThat(write(lastOfCalls(5))).containsExactly(BUSY);
        assertThat(light.outcomes).containsExactly(APPLIED);
    }

    @Test
    void floodOfNewConnectionsIsRefusedAndLeavesRoomForAnEstablishedOne() {
        for (int i = 0; i < ProposalQueue.WAITERS_MAX / 2; i++) {
            assertThat(write(lastOfCalls(1))).isEmpty();
        }
        assertThat(write(lastOfCalls(1))).containsExactly(BUSY);

        CallMemory first = lastOfCalls(1);
        first.slot().releaseSlot();
        List<String> second = write(newCall(first.client()));
        poll();
        room = ProposalQueue.WAITERS_MAX;
        poll();
        assertThat(second).containsExactly(APPLIED);
    }

    @Test
    void waitIsLimited() {
        CallMemory hurried = lastOfCalls(1);
        hurried.slot().setTimeout(0);
        List<String> withTimeout = write(hurried);
        List<String> withoutTimeout = write(lastOfCalls(1));
        poll();
        assertThat(withTimeout).containsExactly(BUSY);
        assertThat(withoutTimeout).isEmpty();

        nowNanos += ProposalQueue.WAIT_NANOS_MAX;
        poll();
        assertThat(withoutTimeout).containsExactly(BUSY);
    }

    @Test
    void cancelledCallIsNeverProposed() {
        CallMemory call = lastOfCalls(1);
        List<String> outcomes = write(call);
        call.slot().releaseSlot();
        room = 1;
        poll();
        assertThat(outcomes).containsExactly(BUSY);
        assertThat(room).isOne();
    }

    @Test
    void spreadsAFewRefusedAttemptsOverTheWholeWait() {
        room = 1;
        leaderRefusals = 1000;
        List<String> outcomes = write(lastOfCalls(1));
        while (nowNanos < ProposalQueue.WAIT_NANOS_MAX) {
            assertThat(outcomes).isEmpty();
            nowNanos += TimeUnit.MILLISECONDS.toNanos(ProposalQueue.POLL_MILLIS);
            poll();
        }
        assertThat(outcomes).containsExactly(BUSY);
        assertThat(1000 - leaderRefusals).isEqualTo(9);
    }

    @Test
    void writeThatPausesDelaysNoOther() {
        room = 1;
        leaderRefusals = 2;
        List<String> pausing = write(lastOfCalls(1));
        poll();
        room = 0;
        List<String> next = write(lastOfCalls(1));
        room = 2;
        poll();
        assertThat(next).containsExactly(APPLIED);
        assertThat(pausing).isEmpty();
        nowNanos += TimeUnit.MILLISECONDS.toNanos(ProposalQueue.POLL_MILLIS);
        poll();
        assertThat(pausing).containsExactly(APPLIED);
    }
}
