package io.jangada.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.memory.HeapPool;
import io.jangada.server.memory.HeapPool.Use;

import org.junit.jupiter.api.Test;

final class WatchMemoryTest {
    private static final long HEAP = 200 << 20;

    @Test
    void watchersAndLeasesDrawOnOnePool() {
        HeapPool pool = new HeapPool(HEAP);
        WatchMemory memory = WatchMemory.of(HEAP, 64 << 20, "get more");
        memory.drawOn(pool);
        long watchers = 116_000L * (WatchMemory.WATCHER_BYTES + 50);
        assertThat(memory.calls().tryReserve(watchers)).isTrue();
        assertThat(pool.freeBytes(Use.LEASES)).isLessThan(HEAP / 16);
        memory.calls().release(watchers);

        pool.track(Use.LEASES, () -> pool.bytesMax(Use.LEASES));
        assertThat(memory.calls().tryReserve(HEAP / 16)).isTrue();
        assertThat(memory.calls().tryReserve(1)).isFalse();
        assertThat(memory.calls().reservedBytes()).isEqualTo(HEAP / 16);
    }
}
