package io.jangada.server.metrics;

import java.math.BigDecimal;
import java.util.Iterator;

/** Writes metrics in the Prometheus text format. */
public final class PrometheusWriter {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final StringBuilder text = new StringBuilder(8192);

    /** The metric that was begun last, to which samples belong. */
    private String metric = "";

    public PrometheusWriter gauge(String name, String help, double value) {
        return beginGauge(name, help).sample("", value);
    }

    public PrometheusWriter counter(String name, String help, double value) {
        return beginCounter(name, help).sample("", value);
    }

    public PrometheusWriter gauge(String name, String help, long value) {
        return gauge(name, help, (double) value);
    }

    public PrometheusWriter counter(String name, String help, long value) {
        return counter(name, help, (double) value);
    }

    /** Writes an info metric: a gauge that is always 1 and carries its information in a label. */
    public PrometheusWriter info(String name, String help, String label, String value) {
        return beginGauge(name, help).sample(labels(label, value), 1);
    }

    public PrometheusWriter histogram(String name, String help, DurationHistogram histogram) {
        return beginHistogram(name, help).histogramSamples("", histogram);
    }

    /** Begins a gauge whose series the caller then writes with {@link #sample}. */
    public PrometheusWriter beginGauge(String name, String help) {
        return begin(name, help, "gauge");
    }

    /** Begins a counter whose series the caller then writes with {@link #sample}. */
    public PrometheusWriter beginCounter(String name, String help) {
        return begin(name, help, "counter");
    }

    /** Begins a histogram whose series the caller then writes with {@link #histogramSamples}. */
    public PrometheusWriter beginHistogram(String name, String help) {
        return begin(name, help, "histogram");
    }

    PrometheusWriter begin(String name, String help, String type) {
        metric = name;
        text.append("# HELP ").append(name).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        return this;
    }

    /** Writes one series with an integer value. */
    public PrometheusWriter sample(String labels, long value) {
        return sample(labels, (double) value);
    }

    /**
     * Writes one series.
     *
     * @param labels the result of {@link #labels}, or empty
     */
    public PrometheusWriter sample(String labels, double value) {
        return sample("", labels, value);
    }

    PrometheusWriter sample(String suffix, String labels, double value) {
        text.append(metric).append(suffix);
        if (!labels.isEmpty()) {
            text.append('{').append(labels).append('}');
        }
        text.append(' ').append(number(value)).append('\n');
        return this;
    }

    /**
     * Writes the buckets, the sum and the count of one histogram series.
     *
     * @param labels the result of {@link #labels}, or empty
     */
    public PrometheusWriter histogramSamples(String labels, DurationHistogram histogram) {
        DurationHistogram.Totals totals = histogram.totals();
        Iterator<Double> bounds = totals.boundsSeconds().iterator();
        String others = labels.isEmpty() ? "" : labels + ",";
        long total = 0;
        for (long count : totals.counts()) {
            total += count;
            String bound = bounds.hasNext() ? plain(bounds.next()) : "+Inf";
            sample("_bucket", others + labels("le", bound), (double) total);
        }
        sample("_sum", labels, totals.sumNanos() / 1e9);
        return sample("_count", labels, (double) total);
    }

    /** Formats alternating label names and values, without the surrounding braces. */
    public static String labels(String... namesAndValues) {
        StringBuilder labels = new StringBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            labels.append(i == 0 ? "" : ",").append(namesAndValues[i]).append("=\"");
            labels.append(escaped(namesAndValues[i + 1])).append('"');
        }
        return labels.toString();
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /** Formats a bucket bound without an exponent, because labels are compared as text. */
    private static String plain(double bound) {
        return BigDecimal.valueOf(bound).stripTrailingZeros().toPlainString();
    }

    /** Formats a value, and omits the fraction of a whole number. */
    private static String number(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
