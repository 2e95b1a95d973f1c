package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.ClientMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

/** Writes to a node that has reached its limit on pending proposals. */
final class BusyRetryTest {
    private enum Outcome {
        WAITING,
        PROPOSED,
        BUSY
    }

    private final MemoryAccount account = new MemoryAccount(128 << 20, "", () -> 0);
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private int beyondLimit;
    private int leaderRefusals;

    private final class Write {
        Outcome outcome = Outcome.WAITING;
        private final BusyRetry retry;

        Write(CallSlot call) {
            retry = new BusyRetry(call, this::propose, () -> outcome = Outcome.BUSY);
            propose(0);
        }

        private void propose(int reserve) {
            if (beyondLimit < reserve && leaderRefusals-- <= 0) {
                beyondLimit++;
                outcome = Outcome.PROPOSED;
            } else if (!retry.tryAgain()) {
                outcome = Outcome.BUSY;
            }
        }
    }

    @BeforeEach
    void freezeTime() {
        loop.freezeTime();
    }

    private CallSlot newCall(ClientMemory client) {
        CallSlot call = new CallSlot(client, loop.eventLoop());
        assertThat(call.tryTakeSlot(0)).isTrue();
        return call;
    }

    private CallSlot lastOfCalls(int count) {
        ClientMemory client = account.newClient();
        for (int i = 1; i < count; i++) {
            var _ = newCall(client);
        }
        return newCall(client);
    }

    private void pass(long millis) {
        loop.runPendingTasks();
        for (long i = 0; i < millis; i++) {
            loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            loop.runPendingTasks();
        }
    }

    @Test
    void connectionWithFewCallsGetsThroughWhileOneWithManyIsRefused() {
        Write light = new Write(lastOfCalls(4));
        assertThat(new Write(lastOfCalls(5)).outcome).isEqualTo(Outcome.BUSY);
        pass(0);
        assertThat(light.outcome).isEqualTo(Outcome.PROPOSED);
    }

    @Test
    void floodOfNewConnectionsLeavesRoomForAnEstablishedOne() {
        for (int i = 0; i < 1000; i++) {
            var _ = new Write(lastOfCalls(1));
        }
        pass(100);
        assertThat(beyondLimit).isEqualTo(AdmissionController.RESERVE_CALLS / 2);

        ClientMemory established = account.newClient();
        newCall(established).releaseSlot();
        Write second = new Write(newCall(established));
        pass(0);
        assertThat(second.outcome).isEqualTo(Outcome.PROPOSED);
    }

    @Test
    void writeIsNotProposedAfterItsTimeoutOrItsCancellation() {
        CallSlot hurried = lastOfCalls(1);
        hurried.setTimeout(0);
        Write late = new Write(hurried);
        CallSlot call = lastOfCalls(1);
        Write cancelled = new Write(call);
        call.releaseSlot();
        pass(0);
        assertThat(late.outcome).isEqualTo(Outcome.BUSY);
        assertThat(cancelled.outcome).isEqualTo(Outcome.BUSY);
        assertThat(beyondLimit).isZero();
    }

    @Test
    void spreadsAFewRefusedAttemptsOverTheWholeWait() {
        leaderRefusals = 1000;
        Write write = new Write(lastOfCalls(1));
        pass(TimeUnit.NANOSECONDS.toMillis(BusyRetry.WAIT_NANOS_MAX));
        assertThat(write.outcome).isEqualTo(Outcome.WAITING);
        pass(100);
        assertThat(write.outcome).isEqualTo(Outcome.BUSY);
        assertThat(1000 - leaderRefusals).isEqualTo(9);
    }

    @Test
    void writeThatPausesDelaysNoOther() {
        leaderRefusals = 1;
        Write pausing = new Write(lastOfCalls(1));
        Write next = new Write(lastOfCalls(1));
        pass(0);
        assertThat(next.outcome).isEqualTo(Outcome.PROPOSED);
        assertThat(pausing.outcome).isEqualTo(Outcome.WAITING);
        pass(20);
        assertThat(pausing.outcome).isEqualTo(Outcome.PROPOSED);
    }
}
