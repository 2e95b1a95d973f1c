package io.jangada.frontend.memory;

import static io.jangada.frontend.memory.MemoryKind.RESPONSES;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OverdraftTest {
    private static final long MIB = 1 << 20;

    private final MemoryAccount account = new MemoryAccount(128 * MIB, "", () -> 0);

    private Reservation empty(MemoryKind kind) {
        return account.newClient().newReservation(kind);
    }

    @Test
    void overdraftPassesTheQueueAndOneClientGetsHalfOfIt() {
        long full = account.freeBytes(RESPONSES);
        assertThat(empty(RESPONSES).tryResize(full)).isTrue();
        assertThat(empty(RESPONSES).resizeOrWait(MIB, () -> {})).isFalse();

        ClientMemory greedy = account.newClient();
        for (int i = 0; i < 20; i++) {
            assertThat(greedy.newReservation(RESPONSES).tryOverdraw(MIB)).isEqualTo(i < 4);
        }
        for (int i = 0; i < 20; i++) {
            assertThat(empty(RESPONSES).tryOverdraw(MIB)).isEqualTo(i < 4);
        }
        assertThat(account.usedBytes(RESPONSES)).isEqualTo(full + account.totalBytes() / 16);
        assertThat(empty(RESPONSES).tryResize(4096)).as("a small response").isTrue();
    }

    @Test
    void onlyLastingKindsLowerWhatIsAttainable() {
        long all = account.freeBytes(RESPONSES);
        Reservation responses = empty(RESPONSES);
        responses.forceResize(30 * MIB);
        assertThat(account.attainableBytes(RESPONSES)).isEqualTo(all);
        empty(MemoryKind.STATE).forceResize(50 * MIB);
        long attainable = account.attainableBytes(RESPONSES);
        responses.close();
        assertThat(attainable).isLessThan(all).isEqualTo(account.freeBytes(RESPONSES));
    }
}
