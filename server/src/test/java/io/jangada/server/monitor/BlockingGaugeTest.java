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

        Await.until(() -> gauge.read() == 7 && reads.get() == 2);
        assertThat(gauge.read()).isEqualTo(7);
        assertThat(reads).hasValue(2);

        disk.complete(8L);
        Await.until(() -> gauge.read() == 8);
    }
}
