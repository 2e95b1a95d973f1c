package io.jangada.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Details of the Prometheus text format. */
final class PrometheusWriterTest {
    /** etcd writes them in the same way, so one query matches both servers. */
    @Test
    void bucketBoundsHaveNoExponent() {
        DurationHistogram histogram = new DurationHistogram(0.0001, 0.0128, 1, 100);
        assertThat(new PrometheusWriter().histogram("took", "", histogram).toString())
                .contains("le=\"0.0001\"", "le=\"0.0128\"", "le=\"1\"", "le=\"100\"");
    }
}
