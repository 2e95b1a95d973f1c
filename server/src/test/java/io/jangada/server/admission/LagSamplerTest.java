package io.jangada.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

final class LagSamplerTest {
    @Test
    void samplesAfterACallAndThenOnlyWhileTheListenerAsks() throws InterruptedException {
        Semaphore samples = new Semaphore(0);
        AtomicInteger count = new AtomicInteger();
        try (LagSampler sampler =
                new LagSampler(
                        List.of(),
                        1,
                        _ -> {
                            samples.release();
                            return count.incrementAndGet() < 3;
                        })) {
            sampler.markBusy();
            assertThat(samples.tryAcquire(3, 1, TimeUnit.MINUTES)).isTrue();
            assertThat(samples.tryAcquire(50, TimeUnit.MILLISECONDS)).isFalse();
            sampler.markBusy();
            assertThat(samples.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        }
    }
}
