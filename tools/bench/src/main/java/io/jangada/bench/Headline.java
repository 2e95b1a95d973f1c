package io.jangada.bench;

import io.jangada.bench.report.Figure;
import io.jangada.bench.rows.Row;

import java.util.List;

/** A figure that the performance page shows in its opening table and chart, and nowhere else. */
record Headline(Row row, String metric) {
    static final List<Headline> ALL =
            List.of(
                    new Headline(Row.IDLE, "resident memory"),
                    new Headline(Row.CLI, "CPU"),
                    new Headline(Row.PUT_1, "p50 at the leader"),
                    new Headline(Row.GET_1, "p50 at the leader"),
                    new Headline(Row.PUT_100, "rate"),
                    new Headline(Row.GET_100, "rate"),
                    new Headline(Row.WATCH, "event p99"),
                    new Headline(Row.START, "rate"),
                    new Headline(Row.FAILOVER, "median pause"),
                    new Headline(Row.KUBERNETES, "rate"),
                    new Headline(Row.FIVE_MEMBERS, "rate"));

    static boolean includes(Row row, Figure figure) {
        return ALL.contains(new Headline(row, figure.metric().name()));
    }
}
