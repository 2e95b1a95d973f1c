package io.jangada.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.memory.HeapPool.Use;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

final class HeapPoolTest {
    private static final long HEAP = 200 << 20;

    private final HeapPool pool = new HeapPool(HEAP);
    private final Map<Use, Long> used = new EnumMap<>(Use.class);

    @BeforeEach
    void track() {
        for (Use use : Use.values()) {
            pool.track(use, () -> used.getOrDefault(use, 0L));
        }
    }

    private void fill(Use use) {
        used.merge(use, pool.freeBytes(use), Long::sum);
    }

    @Test
    void allUsesTogetherTakeAtMost17Of32PartsInAnyOrder() {
        Random random = new Random(1);
        long most = 0;
        for (int step = 0; step < 10_000; step++) {
            Use use = List.of(Use.values()).get(random.nextInt(Use.values().length));
            if (random.nextBoolean()) {
                fill(use);
            } else {
                used.computeIfPresent(use, (_, bytes) -> random.nextLong(bytes + 1));
            }
            most = Math.max(most, used.values().stream().mapToLong(bytes -> bytes).sum());
        }
        assertThat(most).isEqualTo(HEAP / 32 * 17);
    }

    @Test
    void oneUseAloneGetsItsMaximum() {
        for (Use use : Use.values()) {
            assertThat(pool.freeBytes(use)).isEqualTo(pool.bytesMax(use)).isGreaterThan(HEAP / 4);
        }
    }

    @Test
    void leasesFarBeyondTheirLimitLeaveTheOthersTheirGuaranteedParts() {
        used.put(Use.LEASES, HEAP);
        assertThat(pool.freeBytes(Use.LEASES)).isZero();
        assertThat(pool.freeBytes(Use.WATCHES)).isEqualTo(HEAP / 16);
        assertThat(pool.freeBytes(Use.REQUESTS)).isEqualTo(HEAP / 16);
        assertThat(pool.freeBytes(Use.RESPONSES)).isEqualTo(HEAP / 8);
    }

    @Test
    void burstOfCallsLeavesRoomForNewWatchers() {
        used.put(Use.WATCHES, HEAP / 8);
        fill(Use.REQUESTS);
        fill(Use.RESPONSES);
        assertThat(pool.freeBytes(Use.WATCHES)).isEqualTo(HEAP / 64);
    }
}
