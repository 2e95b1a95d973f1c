package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.metrics.PrometheusWriter;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

/** The thresholds for slow and failed operations. */
final class ServerCountersTest {
    private final ServerCounters counters = new ServerCounters();

    private String text() {
        PrometheusWriter out = new PrometheusWriter();
        counters.write(out);
        return out.toString();
    }

    @Test
    void applyIsSlowAbove100Millis() {
        counters.recordApply("Put", true, TimeUnit.MILLISECONDS.toNanos(100));
        assertThat(text()).contains("\netcd_server_slow_apply_total 0\n");
        counters.recordApply("Put", true, TimeUnit.MILLISECONDS.toNanos(101));
        assertThat(text())
                .contains("\netcd_server_slow_apply_total 1\n")
                .contains("{op=\"Put\",success=\"true\",version=\"v3\",le=\"0.1024\"} 2\n");
    }

    @Test
    void readIndexIsSlowAbove500Millis() {
        counters.recordReadIndex(true, TimeUnit.MILLISECONDS.toNanos(500));
        counters.recordReadIndex(false, TimeUnit.MILLISECONDS.toNanos(1));
        assertThat(text())
                .contains("\netcd_server_slow_read_indexes_total 0\n")
                .contains("\netcd_server_read_indexes_failed_total 1\n");
        counters.recordReadIndex(true, TimeUnit.MILLISECONDS.toNanos(501));
        assertThat(text()).contains("\netcd_server_slow_read_indexes_total 1\n");
    }
}
