package io.jangada.bench.report;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One metric of one workload for Jangada and its peer: a line of the table and a bar of the chart.
 *
 * @param ours Jangada's measurements, each paired with the peer's at the same position
 */
public record Figure(
        String workload,
        Metric metric,
        String peer,
        List<Double> ours,
        List<Double> theirs,
        @Nullable Target target) {
    public Figure {
        ours = List.copyOf(ours);
        theirs = List.copyOf(theirs);
        if (ours.isEmpty()
                || ours.size() != theirs.size()
                || !arePositive(ours)
                || !arePositive(theirs)) {
            throw new IllegalArgumentException(
                    "%s of \"%s\" needs pairs of positive measurements, got %s and %s"
                            .formatted(metric.name(), workload, ours, theirs));
        }
    }

    private static boolean arePositive(List<Double> values) {
        return values.stream().allMatch(value -> value > 0 && Double.isFinite(value));
    }

    public double ourMedian() {
        return median(ours);
    }

    public double theirMedian() {
        return median(theirs);
    }

    private static double median(List<Double> values) {
        return PairedMeasurements.median(values.stream().mapToDouble(value -> value).toArray());
    }

    /** Returns ours divided by theirs for each pair, in ascending order. */
    public double[] ratios() {
        double[] ratios =
                IntStream.range(0, ours.size())
                        .mapToDouble(i -> ours.get(i) / theirs.get(i))
                        .toArray();
        Arrays.sort(ratios);
        return ratios;
    }

    public double ratio() {
        return PairedMeasurements.median(ratios());
    }

    public boolean missesTarget() {
        return target != null && !target.isMet(ourMedian(), ratio());
    }

    /** Returns how many times better than the peer Jangada is; below 1, it is worse. */
    public double advantage() {
        return advantageAt(ratio());
    }

    /** Returns the advantage at which {@code goal} is just met. */
    public double advantageAt(Target goal) {
        return advantageAt(goal.isRatio() ? goal.limit() : ratio() * goal.limit() / ourMedian());
    }

    private double advantageAt(double ratio) {
        return metric.isRate() ? ratio : 1 / ratio;
    }
}
