package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

final class LagSamplerTest {
    private long now;
    private int samples;
    private int wakes;
    private final LagSampler sampler =
            new LagSampler(
                    List.of(), () -> now, Duration.ofNanos(10), () -> wakes++, _ -> ++samples < 3);

    @Test
    void samplesAfterACallAndThenOnlyWhileTheListenerAsks() {
        sampler.markBusy();
        sampler.markBusy();
        assertThat(wakes).isOne();
        runUntil(25);
        assertThat(samples).isEqualTo(2);
        runUntil(1000);
        assertThat(samples).isEqualTo(3);
        assertThat(sampler.patience(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
        sampler.markBusy();
        runUntil(2000);
        assertThat(samples).isEqualTo(4);
    }

    private void runUntil(long end) {
        while (now < end) {
            if (!sampler.doWork()) {
                now += sampler.patience(end - now);
            }
        }
    }
}
