package io.jangada.frontend.memory;

import static io.jangada.frontend.memory.MemoryKind.CALLS;
import static io.jangada.frontend.memory.MemoryKind.RESPONSES;
import static io.jangada.frontend.memory.MemoryKind.STATE;
import static io.jangada.frontend.memory.MemoryKind.STREAMS;
import static io.jangada.frontend.memory.MemoryKind.UPLOADS;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

final class MemoryAccountTest {
    private static final long MIB = 1 << 20;

    private long nowNanos;
    private final MemoryAccount account = new MemoryAccount(128 * MIB, "", () -> nowNanos);
    private final List<String> granted = new ArrayList<>();

    private Reservation empty(MemoryKind kind) {
        return account.newClient().newReservation(kind);
    }

    private Reservation hold(MemoryKind kind, long bytes) {
        Reservation reservation = empty(kind);
        assertThat(reservation.tryResize(bytes)).isTrue();
        return reservation;
    }

    private Reservation await(ClientMemory client, long bytes, String name) {
        Reservation reservation = client.newReservation(UPLOADS);
        assertThat(reservation.resizeOrWait(bytes, () -> granted.add(name))).isFalse();
        return reservation;
    }

    private void fill(MemoryKind kind, long step) {
        while (empty(kind).tryResize(step)) {}
    }

    private long usedBytes() {
        return Arrays.stream(MemoryKind.values()).mapToLong(account::usedBytes).sum();
    }

    @Test
    void allKindsTogetherFillExactlyTheAccountAndEachGetsItsGuarantee() {
        account.freeSlotBytes.set(0);
        for (MemoryKind kind : List.of(MemoryKind.values()).reversed()) {
            fill(kind, 64 << 10);
            fill(kind, 16 << 10);
            assertThat(account.usedBytes(kind))
                    .isBetween(account.guaranteedBytes(kind), account.bytesMax(kind));
        }
        assertThat(usedBytes()).isEqualTo(128 * MIB);
    }

    @ParameterizedTest
    @CsvSource({"RESPONSES, REQUESTS", "EVENTS, REQUESTS"})
    void freedMemoryGoesToTheKindThatHoldsLessOfThePool(MemoryKind more, MemoryKind less) {
        Reservation holder = hold(more, MIB);
        for (MemoryKind kind : List.of(more, less)) {
            fill(kind, MIB);
            assertThat(empty(kind).resizeOrWait(MIB, () -> granted.add(kind.label()))).isFalse();
        }
        holder.close();
        assertThat(granted).containsExactly(less.label());
    }

    @Test
    void ownRefusalsNeitherCountAsOtherClientsNorHideThem() {
        Reservation holder = hold(RESPONSES, account.freeBytes(RESPONSES));
        Reservation own = holder.client.newReservation(RESPONSES);
        assertThat(own.tryResize(MIB)).isFalse();
        assertThat(account.isContended(holder.lane, holder.client)).isFalse();

        assertThat(empty(RESPONSES).tryResize(MIB)).isFalse();
        nowNanos += Lane.SLOW_NANOS / 2;
        assertThat(own.tryResize(MIB)).isFalse();
        assertThat(own.tryResize(MIB)).isFalse();
        assertThat(account.isContended(holder.lane, holder.client)).isTrue();

        nowNanos += Lane.SLOW_NANOS / 2;
        assertThat(account.isContended(holder.lane, holder.client)).isFalse();
        assertThat(holder.isContended()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"RESPONSES", "UPLOADS"})
    void promptClientGetsAsMuchTimeAsStalledOnes(MemoryKind kind) {
        assertThat(turns(kind, false)).isEqualTo("-PPPPPP-PPPPPP-P");
    }

    @Test
    void promptClientGetsOnlyEverySecondTurnBesideNewClients() {
        assertThat(turns(UPLOADS, true)).isEqualTo("-PP-P-P-P-P-P-P-");
    }

    /**
     * The order in which one free MiB goes to a client that needs 0.5 s (P), and to those that
     * stall for 3 s.
     */
    private String turns(MemoryKind kind, boolean clientsJoin) {
        Reservation stalled = hold(kind, MIB);
        fill(kind, MIB);
        ClientMemory prompt = account.newClient();
        List<Reservation> served = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Reservation next = i < 20 ? prompt.newReservation(kind) : empty(kind);
            assertThat(next.resizeOrWait(MIB, () -> served.add(next))).isFalse();
        }
        StringBuilder order = new StringBuilder();
        for (Reservation holder = stalled; served.size() < 16; holder = served.getLast()) {
            nowNanos += holder.client.equals(prompt) ? 500_000_000 : 3_000_000_000L;
            if (clientsJoin) {
                Reservation joined = empty(kind);
                assertThat(joined.resizeOrWait(MIB, () -> served.add(joined))).isFalse();
            }
            holder.close();
            order.append(served.getLast().client.equals(prompt) ? 'P' : '-');
        }
        return order.toString();
    }

    @Test
    void smallerStalledUploadsThatKeepArrivingDoNotStarveLargeOnes() {
        Reservation holder = hold(UPLOADS, 2 * MIB);
        fill(UPLOADS, 2 * MIB);
        empty(UPLOADS).forceResize(account.freeBytes(UPLOADS) - MIB / 2);
        List<Reservation> large =
                List.of(
                        await(account.newClient(), 2 * MIB, "large"),
                        await(account.newClient(), 2 * MIB, "large"));
        List<Reservation> stalled = new ArrayList<>();
        for (int stall = 0; stall < 4; stall++) {
            for (int i = 0; i < 100; i++) {
                stalled.add(await(account.newClient(), 3 * MIB / 2, "stalled"));
            }
            nowNanos += 3_000_000_000L;
            stalled.stream().filter(each -> each.bytes() > 0).findAny().orElse(holder).close();
            large.stream().filter(each -> each.bytes() > 0).forEach(Reservation::close);
        }

        assertThat(granted).filteredOn("large"::equals).hasSize(2);
    }

    @Test
    void burstLeavesRoomForWhatCannotWait() {
        fill(RESPONSES, MIB);
        fill(UPLOADS, MIB);
        fill(MemoryKind.BACKLOG, 64 << 10);
        assertThat(account.usedBytes(MemoryKind.BACKLOG))
                .isGreaterThan(account.guaranteedBytes(MemoryKind.BACKLOG));
        assertThat(account.freeBytes(STREAMS)).isGreaterThan(account.guaranteedBytes(STREAMS));
    }

    @Test
    void smallReservationPassesLargeOnesThatWait() {
        fill(UPLOADS, MIB);
        var _ = await(account.newClient(), MIB, "large");
        assertThat(empty(UPLOADS).tryResize(20_000)).isTrue();
    }

    @Test
    void greedyClientLeavesRoomForLightOnes() {
        ClientMemory greedy = account.newClient();
        while (greedy.newReservation(CALLS).tryResize(4096)) {}
        assertThat(empty(CALLS).tryResize(4096)).isTrue();
    }

    @Test
    void servesClientsInTurnHoweverManyCallsEachHas() {
        Reservation all = hold(UPLOADS, account.freeBytes(UPLOADS));
        ClientMemory greedy = account.newClient();
        for (int i = 0; i < 3; i++) {
            var _ = await(greedy, MIB, "greedy");
        }
        var _ = await(account.newClient(), MIB, "other");
        all.close();
        assertThat(granted).containsExactly("greedy", "other", "greedy", "greedy");
    }

    @Test
    void smallerUploadsPassALongQueueWhoseHoldersStall() {
        Reservation all = hold(UPLOADS, account.freeBytes(UPLOADS));
        for (int i = 0; i < 300; i++) {
            var _ = await(account.newClient(), MIB, "stalled");
        }
        all.close();
        ClientMemory other = account.newClient();
        for (int i = 0; i < 50; i++) {
            try (Reservation put = await(other, 100_000, "other")) {
                assertThat(put.bytes()).isEqualTo(100_000);
            }
        }
    }

    @Test
    void smallerUploadsOfNewClientsDoNotStarveALargeOne() {
        Reservation holder = hold(UPLOADS, 2 * MIB);
        empty(UPLOADS).forceResize(account.freeBytes(UPLOADS) - MIB);
        var _ = await(account.newClient(), 2 * MIB, "large");
        for (int i = 0; i < 100; i++) {
            var _ = await(account.newClient(), MIB / 4, "smaller");
        }
        assertThat(granted).containsExactly("smaller");
        holder.close();
        assertThat(granted).startsWith("smaller", "large");
    }

    @Test
    void newcomerDoesNotTakeWhatAWaiterIsSavingUpFor() {
        var _ = hold(UPLOADS, account.freeBytes(UPLOADS) - 8 * MIB);
        var _ = await(account.newClient(), 10 * MIB, "first");
        assertThat(empty(UPLOADS).tryResize(MIB)).isFalse();
    }

    @Test
    void admitsOneOversizedReservationAtATime() {
        empty(STATE).forceResize(200 * MIB);
        Reservation first = hold(UPLOADS, 10 * MIB);
        var _ = await(account.newClient(), 10 * MIB, "second");
        var _ = await(account.newClient(), 10 * MIB, "third");
        first.close();
        assertThat(granted).containsExactly("second");
        assertThat(empty(STREAMS).tryResize(20 * MIB)).isFalse();
    }

    @Test
    void holdersThatAllWantMoreDoNotDeadlock() {
        long half = account.freeBytes(RESPONSES) / 2;
        Reservation first = hold(RESPONSES, half);
        Reservation second = hold(RESPONSES, half);
        var _ = first.resizeOrWait(half + MIB, () -> granted.add("first"));
        var _ = second.resizeOrWait(half + MIB, () -> granted.add("second"));
        assertThat(granted).containsExactly("first");
        first.close();
        assertThat(granted).containsExactly("first", "second");
    }

    @Test
    void onlyMemoryThatOthersCouldUseIsContended() {
        Reservation withinGuarantee = hold(RESPONSES, MIB);
        Reservation borrowing = hold(UPLOADS, account.freeBytes(UPLOADS));
        assertThat(borrowing.isContended()).isFalse();
        fill(STREAMS, MIB);
        assertThat(borrowing.isContended()).isTrue();
        assertThat(withinGuarantee.isContended()).isFalse();
        nowNanos += Lane.SLOW_NANOS;
        assertThat(borrowing.isContended()).isFalse();
    }

    @Test
    void everyWaitEndsAndTheAccountReturnsToZeroAfterRandomUse() {
        Random random = new Random(1);
        List<ClientMemory> clients = List.of(account.newClient(), account.newClient());
        List<Reservation> all = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            all.add(clients.get(i % 2).newReservation(random.nextBoolean() ? UPLOADS : RESPONSES));
        }
        for (int step = 0; step < 20_000; step++) {
            Reservation reservation = all.get(random.nextInt(all.size()));
            long bytes = random.nextLong(1L << random.nextInt(10, 25));
            var _ =
                    switch (random.nextInt(4)) {
                        case 0 -> reservation.tryResize(bytes);
                        case 1 -> reservation.cancelWait();
                        default -> reservation.resizeOrWait(bytes, () -> {});
                    };
        }
        assertThat(account.waiterCount(UPLOADS)).isPositive();
        assertThat(usedBytes()).isEqualTo(all.stream().mapToLong(Reservation::bytes).sum());
        while (!all.isEmpty()) {
            List<Reservation> running = all.stream().filter(each -> each.waiter == null).toList();
            assertThat(running).isNotEmpty();
            running.forEach(Reservation::close);
            all.removeAll(running);
        }
        assertThat(usedBytes()).isZero();
        assertThat(account.freeBytes(STREAMS)).isEqualTo(account.bytesMax(STREAMS));
    }
}
