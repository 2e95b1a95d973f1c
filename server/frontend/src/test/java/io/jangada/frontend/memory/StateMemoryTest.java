package io.jangada.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.StateMemory.Growth;
import io.jangada.frontend.memory.StateMemory.Use;
import io.jangada.node.session.SessionLimits;

import org.junit.jupiter.api.Test;

import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

final class StateMemoryTest {
    private final MemoryAccount account = new MemoryAccount(100 << 20, "raise it", () -> 0);
    private final StateMemory state = new StateMemory(account);
    private final long bytesMax = account.bytesMax(MemoryKind.STATE);

    @Test
    void countsProposalsInFlight() {
        // The account keeps the last quarter of a guarantee back.
        long applied = bytesMax - account.guaranteedBytes(MemoryKind.STATE) / 4 - 100;
        state.track(Use.LEASES, () -> applied);
        try (Growth growth = state.tryGrow(Use.LEASES, 100)) {
            assertThat(growth).isNotNull();
            assertThat(state.hasRoom(Use.LEASES, 1)).isFalse();
            assertThat(state.describeExcess()).isNull();
        }
        assertThat(account.usedBytes(MemoryKind.STATE)).isEqualTo(applied);
    }

    @Test
    void chargesAnExcessAndLeavesTheOtherUsesTheirFloor() {
        state.track(Use.LEASES, () -> 2 * bytesMax);
        assertThat(account.usedBytes(MemoryKind.STATE)).isEqualTo(2 * bytesMax);
        assertThat(state.describeExcess()).contains("memory for " + bytesMax, "raise it");
        assertThat(state.hasRoom(Use.LEASES, 0)).isTrue();
        assertThat(state.hasRoom(Use.SESSIONS, 800 << 10)).isTrue();
        assertThat(state.hasRoom(Use.SESSIONS, 801 << 10)).isFalse();
    }

    @Test
    void fullResponseCacheNeedsNoRoom() {
        state.track(Use.LEASES, () -> bytesMax);
        AtomicLong cached = new AtomicLong();
        state.track(Use.RESPONSES, cached::get);
        cached.set(SessionLimits.CACHE_BYTES_MAX); // applied, but not charged yet
        assertThat(state.hasRoom(Use.RESPONSES, SessionLimits.RESPONSE_BYTES_MAX)).isTrue();
    }

    @Test
    void pendingProposalKeepsItsRequestChargedAfterTheCall() {
        try (var eventLoop = Executors.newSingleThreadScheduledExecutor()) {
            CallMemory call = new CallSlot(account.newClient(), eventLoop).memory();
            assertThat(call.reserveRequest(1 << 20, _ -> {})).isTrue();
            Runnable unpin = call.pinRequest();
            call.releaseRequest(); // as a transport does when its client cancels
            call.slot().releaseSlot();
            assertThat(account.usedBytes(MemoryKind.REQUESTS)).isEqualTo(1 << 20);
            unpin.run();
            assertThat(account.usedBytes(MemoryKind.REQUESTS)).isZero();
        }
    }
}
