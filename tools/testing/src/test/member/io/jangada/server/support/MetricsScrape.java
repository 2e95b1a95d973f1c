package io.jangada.server.support;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoublePredicate;

/** The samples of one scrape of a member's {@code /metrics}. */
public record MetricsScrape(Map<String, Double> values) {
    private static final long POLL_NANOS = 10_000_000;

    public static MetricsScrape of(TestMember member) throws Exception {
        Map<String, Double> values = new TreeMap<>();
        member.body("/metrics")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    int blank = line.lastIndexOf(' ');
                    values.put(line.substring(0, blank), Double.valueOf(line.substring(blank + 1)));
                });
        return new MetricsScrape(values);
    }

    /** Returns the value of a series, given by its name and labels as in the text format. */
    public double value(String series) {
        Double value = values.get(series);
        if (value == null) {
            throw new AssertionError("no series " + series);
        }
        return value;
    }

    /** Scrapes for up to 30 seconds until the series exists and its value matches. */
    public static void await(TestMember member, String series, DoublePredicate wanted)
            throws Exception {
        long deadlineNanos = System.nanoTime() + 30_000_000_000L;
        Double value = null;
        while (value == null || !wanted.test(value)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError(series + " is " + value);
            }
            LockSupport.parkNanos(POLL_NANOS);
            value = of(member).values.get(series);
        }
    }

    /** Waits until the series has the value {@code wanted}. */
    public static void await(TestMember member, String series, double wanted) throws Exception {
        await(member, series, value -> value == wanted);
    }
}
