package io.jangada.server.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryBudget;

import org.junit.jupiter.api.Test;

final class LegacyHeapTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    @Test
    void storeInMemoryHasAtLeastAQuarterOfTheMemoryAndTheHeapOfTheBudget() {
        assertThat(LegacyHeap.bytes(512 * MIB, 24 * GIB, false)).isEqualTo(6 * GIB);
        assertThat(LegacyHeap.bytes(GIB, GIB, true)).isEqualTo(512 * MIB);
        for (long limit = 256 * MIB; limit < 4 * GIB; limit += 32 * MIB) {
            assertThat(LegacyHeap.bytes(limit, limit, true))
                    .isGreaterThanOrEqualTo(Math.max(limit / 4, MemoryBudget.heapShare(limit)));
        }
    }
}
