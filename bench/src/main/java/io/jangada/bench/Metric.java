package io.jangada.bench;

/** What a {@link Figure} measures. Less is better, except for a rate. */
record Metric(String name, String unit, boolean isRate) {
    static Metric rate(String unit) {
        return new Metric("rate", unit, true);
    }

    static Metric cost(String name, String unit) {
        return new Metric(name, unit, false);
    }
}
