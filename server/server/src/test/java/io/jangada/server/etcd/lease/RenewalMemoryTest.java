package io.jangada.server.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;

import org.junit.jupiter.api.Test;

final class RenewalMemoryTest {
    @Test
    void renewalsBorrowFromTheReserveAndReturnItFirst() {
        MemoryAccount account = new MemoryAccount(100 << 20, "", () -> 0);
        account.newClient().newReservation(MemoryKind.STREAMS).forceResize(account.totalBytes());
        RenewalMemory renewals = new RenewalMemory(account.newClient());
        for (int i = 0; i < 20; i++) {
            assertThat(renewals.tryAdd()).isTrue();
        }
        assertThat(account.usedBytes(MemoryKind.RESERVE)).isPositive();

        renewals.shrinkTo(2);
        assertThat(account.usedBytes(MemoryKind.RESERVE)).isZero();
    }
}
