package io.jangada.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The reserve for quiet connections, while the kinds that cannot wait are full. */
final class QuietReserveTest {
    private final MemoryAccount account = new MemoryAccount(24 << 20, "", () -> 0);
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ClientMemory client = account.newClient();

    @BeforeEach
    void fill() {
        account.freeSlotBytes.set(0);
        for (MemoryKind kind : List.of(MemoryKind.CALLS, MemoryKind.BACKLOG)) {
            account.newClient().newReservation(kind).forceResize(account.freeBytes(kind));
        }
    }

    private CallMemory newCall(ClientMemory owner) {
        return new CallSlot(owner, loop.eventLoop()).memory();
    }

    private List<CallMemory> admitUntilRefused(Supplier<ClientMemory> clients) {
        List<CallMemory> admitted = new ArrayList<>();
        CallMemory next = newCall(clients.get());
        while (next.slot().tryTakeSlot(0)) {
            admitted.add(next);
            next = newCall(clients.get());
        }
        next.slot().releaseSlot();
        return admitted;
    }

    @Test
    void admitsAFewCallsOfAConnectionBesideItsOpenStreams() {
        for (int round = 0; round < 2; round++) {
            assertThat(admitUntilRefused(() -> client))
                    .hasSize(CallSlot.QUIET_CALLS_MAX)
                    .allMatch(call -> call.tryStayOpen(0));
        }
    }

    @Test
    void callsInSlotsAndInTheReserveAreContendedOnlyOnceAnotherIsRefused() {
        account.freeSlotBytes.set(CallMemory.CALL_BYTES);
        CallMemory inSlot = newCall(client);
        assertThat(inSlot.slot().tryTakeSlot(0)).isTrue();
        assertThat(inSlot.isContended()).isFalse();

        List<CallMemory> inReserve = admitUntilRefused(account::newClient);
        assertThat(inSlot.isContended()).isTrue();
        assertThat(inReserve).isNotEmpty().allMatch(CallMemory::isContended);
    }

    @Test
    void newConnectionsTakeHalfOfTheReserveAndReturnIt() {
        for (int round = 0; round < 2; round++) {
            List<CallMemory> flood = admitUntilRefused(account::newClient);
            assertThat(flood.size() * CallMemory.CALL_BYTES)
                    .isEqualTo(account.quietReserve.guaranteedBytes / 2);
            flood.forEach(call -> call.slot().releaseSlot());
        }
    }

    @Test
    void backlogsOfEstablishedConnectionsLeaveRoomForACall() {
        admitUntilRefused(() -> client).forEach(call -> call.slot().releaseSlot());
        // These calls with their backlogs are as large as the reserve.
        for (long used = 0;
                used < account.quietReserve.guaranteedBytes;
                used += MemoryAccount.SMALL_BYTES_MAX) {
            ClientMemory other = account.newClient();
            other.established = true;
            CallMemory upload = newCall(other);
            assertThat(upload.slot().tryTakeSlot(0)).isTrue();
            boolean _ =
                    upload.tryReserveBacklog(MemoryAccount.SMALL_BYTES_MAX - CallMemory.CALL_BYTES);
        }

        assertThat(newCall(client).slot().tryTakeSlot(0)).isTrue();
    }

    @Test
    void establishedConnectionGetsASmallCallDuringAFloodOfNewOnes() {
        admitUntilRefused(() -> client).forEach(call -> call.slot().releaseSlot());
        var _ = admitUntilRefused(account::newClient);

        CallMemory call = newCall(client);
        assertThat(call.slot().tryTakeSlot(0)).isTrue();
        assertThat(call.tryReserveBacklog(MemoryAccount.SMALL_BYTES_MAX)).isTrue();
        assertThat(call.tryReserveBacklog(MemoryAccount.SMALL_BYTES_MAX + 1)).isFalse();
    }
}
