package io.jangada.bench.report;

/** What a {@link Figure} measures. Less is better, except for a rate. */
public record Metric(String name, String unit, boolean isRate) {
    public static Metric rate(String unit) {
        return new Metric("rate", unit, true);
    }

    public static Metric cost(String name, String unit) {
        return new Metric(name, unit, false);
    }
}
