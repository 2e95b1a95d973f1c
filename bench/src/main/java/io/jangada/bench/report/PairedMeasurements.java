package io.jangada.bench.report;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Paired measurements of two products. Both lists have the same length, at least one. */
public record PairedMeasurements(List<LoadMeasurement> ours, List<LoadMeasurement> theirs) {
    public PairedMeasurements {
        if (ours.isEmpty() || ours.size() != theirs.size()) {
            throw new IllegalArgumentException(
                    "both products need the same, positive number of measurements, got "
                            + ours.size()
                            + " and "
                            + theirs.size());
        }
        ours = List.copyOf(ours);
        theirs = List.copyOf(theirs);
    }

    /** Returns ours divided by theirs for each pair, in ascending order. */
    private double[] ratios(ToDoubleFunction<LoadMeasurement> figure) {
        return IntStream.range(0, ours.size())
                .mapToDouble(i ->
                        figure.applyAsDouble(ours.get(i)) / figure.applyAsDouble(theirs.get(i)))
                .sorted()
                .toArray();
    }

    /** Returns the median of the pairs' ratios. */
    public double ratio(ToDoubleFunction<LoadMeasurement> figure) {
        return median(ratios(figure));
    }

    /** Formats the smallest and the largest ratio. */
    public String range(ToDoubleFunction<LoadMeasurement> figure) {
        double[] ratios = ratios(figure);
        return String.format(Locale.ROOT, "%.2f..%.2f", ratios[0], ratios[ratios.length - 1]);
    }

    public static double median(
            List<LoadMeasurement> measured, ToDoubleFunction<LoadMeasurement> figure) {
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
