package io.jangada.bench.report;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Medians and percentiles of a few measurements. */
public final class Statistics {
    private Statistics() {}

    public static <T> double median(List<T> measured, ToDoubleFunction<T> figure) {
        return median(measured.stream().mapToDouble(figure).toArray());
    }

    /** Returns the median; for an even number of values, the mean of the middle two. */
    public static double median(double... values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /**
     * Returns the smallest value that at least {@code percent} percent of the values do not exceed.
     */
    public static double percentile(int percent, double... values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[Math.max(0, Math.ceilDiv(sorted.length * percent, 100) - 1)];
    }
}
