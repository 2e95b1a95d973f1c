package io.jangada.server.monitor;

import io.jangada.server.metrics.PrometheusWriter;
import io.jangada.standby.follow.StandbyStatus;
import io.jangada.standby.follow.StandbyStatus.State;

import java.util.EnumSet;
import java.util.function.Supplier;

/** The metrics of a cluster that is or was a standby. Any other has none. */
public record StandbyMetrics(Supplier<StandbyStatus> statuses) {
    public void write(PrometheusWriter out) {
        StandbyStatus status = statuses.get();
        if (status.state() == State.NONE) {
            return;
        }
        out.beginGauge(
                "jangada_standby_state", "1 for the state of the standby, as this member sees it.");
        for (State state : EnumSet.complementOf(EnumSet.of(State.NONE))) {
            out.sample(
                    PrometheusWriter.labels("state", state.word()),
                    state == status.state() ? 1 : 0);
        }
        out.gauge(
                        "jangada_standby_lag_seconds",
                        "How long ago the source had nothing that the standby lacks now.",
                        status.lagMillis() / 1e3)
                .gauge(
                        "jangada_standby_lag_revisions",
                        "The source's known revisions that the standby lacks.",
                        status.state() == State.PROMOTED ? 0 : status.lagRevisions());
    }
}
