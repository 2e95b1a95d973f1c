package io.jangada.server.monitor;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import io.jangada.node.FollowerStatus;
import io.jangada.server.metrics.PrometheusWriter;

import java.util.List;

/** The leader's metrics of each follower. Other members have no samples. */
final class FollowerMetrics {
    private static final String APPLY_LAG = "jangada_follower_apply_lag_entries";

    private FollowerMetrics() {}

    static void write(List<FollowerStatus> followers, PrometheusWriter out) {
        out.beginGauge(
                APPLY_LAG,
                "Number of committed entries that the follower has not reported as applied.");
        for (FollowerStatus follower : followers) {
            follower.appliedLag()
                    .ifPresent(
                            lag -> out.sample(labels("follower", follower.id().toString()), lag));
        }
    }
}
