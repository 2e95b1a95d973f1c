package io.jangada.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

final class BlockingGaugeTest {
    @Test
    void keepsItsValueAndOneThreadWhileTheSourceHangs() {
        CompletableFuture<Long> disk = new CompletableFuture<>();
        AtomicInteger reads = new AtomicInteger();
        BlockingGauge gauge =
                new BlockingGauge(() -> reads.incrementAndGet() == 1 ? 7 : disk.join());

        Await.until(() -> scrape(gauge) == 7 && reads.get() == 2);
        assertThat(scrape(gauge)).isEqualTo(7);
        assertThat(reads).hasValue(2);

        disk.complete(8L);
        Await.until(() -> scrape(gauge) == 8);
    }

    private static long scrape(BlockingGauge gauge) {
        gauge.refresh().join();
        return gauge.latest();
    }
}
