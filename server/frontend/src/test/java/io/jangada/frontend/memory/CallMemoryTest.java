package io.jangada.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

final class CallMemoryTest {
    private final MemoryAccount account = new MemoryAccount(128 << 20, "", () -> 0);
    private final EmbeddedChannel loop = new EmbeddedChannel();

    private CallMemory newCall(boolean vital) {
        return new CallSlot(account.newClient(), loop.eventLoop()) {
            @Override
            protected boolean isVital() {
                return vital;
            }
        }.memory();
    }

    private void fill(MemoryKind kind) {
        account.newClient().newReservation(kind).forceResize(account.freeBytes(kind));
    }

    private void advanceHours(int hours) {
        loop.advanceTimeBy(hours, TimeUnit.HOURS);
        loop.runPendingTasks();
        loop.runPendingTasks();
    }

    @Test
    void shortCallsTakeOnlySlotsUntilNoneIsLeft() {
        List<CallSlot> calls = new ArrayList<>();
        do {
            calls.add(new CallSlot(account.newClient(), loop.eventLoop()));
            assertThat(calls.getLast().tryTakeSlot(0)).isTrue();
        } while (!calls.getLast().hasMemory());

        assertThat(calls).hasSize(769);
        assertThat(account.usedBytes(MemoryKind.CALLS)).isEqualTo(769 * CallMemory.CALL_BYTES);
        calls.forEach(CallSlot::releaseSlot);
        assertThat(account.usedBytes(MemoryKind.CALLS)).isZero();
        assertThat(calls.getFirst().memory().reserveRequest(1 << 20, _ -> {})).isTrue();
        assertThat(account.usedBytes(MemoryKind.REQUESTS)).as("after the call's end").isZero();
    }

    @Test
    void onlyAVitalCallIsAdmittedWhenAllIsTaken() {
        fill(MemoryKind.STREAMS);
        fill(MemoryKind.CALLS);
        account.freeSlotBytes.set(0);
        for (long used = 0;
                used < account.quietReserve.guaranteedBytes / 2;
                used += CallMemory.CALL_BYTES) {
            assertThat(newCall(false).slot().tryTakeSlot(0)).isTrue();
        }
        assertThat(newCall(false).slot().tryTakeSlot(0)).isFalse();
        CallMemory renewal = newCall(true);
        assertThat(renewal.slot().tryTakeSlot(0)).isTrue();
        assertThat(renewal.tryStayOpen(100)).isTrue();
        assertThat(account.usedBytes(MemoryKind.RESERVE)).isEqualTo(CallMemory.CALL_BYTES + 100);
    }

    @Test
    void openCallHoldsNothingThatOthersWaitForAndSurvivesAFullQueue() {
        fill(MemoryKind.BACKLOG);
        CallMemory lock = newCall(false);
        assertThat(lock.slot().tryTakeSlot(0)).isTrue();
        assertThat(lock.reserveRequest(1 << 20, _ -> {})).isTrue();
        assertThat(lock.tryReserveBacklog(60_000)).isFalse();
        assertThat(lock.tryStayOpen(1 << 20)).isTrue();
        assertThat(lock.tryReserveBacklog(60_000)).isTrue();
        assertThat(account.usedBytes(MemoryKind.STREAMS)).isEqualTo(lock.bytes());
        lock.slot().releaseSlot();
        assertThat(account.usedBytes(MemoryKind.STREAMS)).isZero();
    }

    @Test
    void backlogOfAVitalCallUsesTheReserve() {
        fill(MemoryKind.BACKLOG);
        CallMemory renewals = newCall(true);
        assertThat(renewals.tryReserveBacklog(60_000)).isTrue();
        assertThat(account.usedBytes(MemoryKind.RESERVE)).isEqualTo(60_000);
        assertThat(renewals.tryReserveBacklog(0)).isTrue();
        assertThat(account.usedBytes(MemoryKind.RESERVE)).isZero();
    }

    @Test
    void pinnedCallStaysChargedAfterItsEnd() {
        CallMemory call = newCall(false);
        assertThat(call.slot().tryTakeSlot(0)).isTrue();
        Runnable unpin = call.pinCall();
        call.slot().releaseSlot();
        assertThat(account.usedBytes(MemoryKind.CALLS)).isEqualTo(CallMemory.CALL_BYTES);
        unpin.run();
        unpin.run();
        assertThat(account.usedBytes(MemoryKind.CALLS)).isZero();
    }

    @Test
    void waitEndsBeforeTheDeadlineAndOnlyIfThereIsOne() {
        fill(MemoryKind.UPLOADS);
        List<Boolean> outcomes = new ArrayList<>();
        CallMemory limited = newCall(false);
        limited.slot().setTimeout(TimeUnit.HOURS.toNanos(100));
        assertThat(limited.reserveUpload(1 << 20, outcomes::add)).isFalse();
        assertThat(newCall(false).reserveUpload(1 << 20, outcomes::add)).isFalse();
        advanceHours(74);
        assertThat(outcomes).isEmpty();
        advanceHours(2);
        assertThat(outcomes).containsExactly(false);
        assertThat(account.waiterCount(MemoryKind.UPLOADS)).isOne();
    }
}
