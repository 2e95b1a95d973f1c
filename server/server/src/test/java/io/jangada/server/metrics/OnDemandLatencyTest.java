package io.jangada.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicLong;

final class OnDemandLatencyTest {
    @Test
    void measuresOnlyWhileItIsRead() {
        AtomicLong clock = new AtomicLong();
        OnDemandLatency latency = new OnDemandLatency(clock::get);
        assertThat(latency.isMeasuring()).isFalse();

        assertThat(latency.readAndKeepMeasuring().sumNanos()).isZero();
        latency.record(300);
        assertThat(latency.isMeasuring()).isTrue();

        clock.addAndGet(OnDemandLatency.MEASURING_TIME.toNanos() + 1);
        latency.record(400);
        assertThat(latency.isMeasuring()).isFalse();
        assertThat(latency.readAndKeepMeasuring().sumNanos()).isEqualTo(700);
    }
}
