package io.jangada.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RequestMemoryLimitTest {
    private static final int MIB = 1 << 20;

    private final RequestMemoryLimit limit = new RequestMemoryLimit(3 * MIB, 10 * MIB);

    @Test
    void rejectsTheRequestThatExceedsTheLimitAndFreesItsBytes() {
        RequestMemoryLimit.Reservation first = limit.newReservation();
        RequestMemoryLimit.Reservation second = limit.newReservation();
        assertThat(first.tryAdd(6 * MIB)).isTrue();
        assertThat(second.tryAdd(4 * MIB)).isTrue();
        assertThat(second.tryAdd(1)).isFalse();
        assertThat(limit.newReservation().tryAdd(4 * MIB)).isTrue();
        first.release();
        assertThat(second.tryAdd(1)).as("a rejection is final").isFalse();
        assertThat(limit.newReservation().tryAdd(6 * MIB)).isTrue();
    }

    @Test
    void admitsTheOnlyLargeRequestAndEveryOrdinaryOne() {
        assertThat(limit.newReservation().tryAdd(50 * MIB)).isTrue();
        RequestMemoryLimit.Reservation other = limit.newReservation();
        assertThat(other.tryAdd((int) RequestMemoryLimit.ORDINARY_BYTES_MAX)).isTrue();
        assertThat(other.tryAdd(1)).isFalse();
    }

    @Test
    void limitsOrdinaryRequestsButNotSmallOnes() {
        RequestMemoryLimit.Reservation growing = limit.newReservation();
        assertThat(growing.tryAdd(2 * MIB)).isTrue();
        assertThat(limit.newReservation().tryAdd(MIB)).isTrue();
        RequestMemoryLimit.Reservation small = limit.newReservation();
        assertThat(small.tryAdd((int) RequestMemoryLimit.UNCOUNTED_BYTES)).isTrue();
        assertThat(small.tryAdd(1)).isFalse();

        assertThat(growing.tryAdd(1)).as("moves to the pool of large requests").isTrue();
        assertThat(limit.newReservation().tryAdd(2 * MIB)).isTrue();
    }
}
