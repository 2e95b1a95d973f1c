package io.jangada.bench.report;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One metric of one workload for Jangada and its peer: a line of the table and a bar of the chart.
 *
 * @param ours Jangada's measurements, each paired with the peer's at the same position
 * @param theirs empty if the figure has no peer
 */
public record Figure(
        String workload,
        Metric metric,
        String peer,
        List<Double> ours,
        List<Double> theirs,
        @Nullable Target target) {
    public static final String ETCD = "etcd";

    public Figure {
        ours = List.copyOf(ours);
        theirs = List.copyOf(theirs);
        if (ours.isEmpty()
                || (!theirs.isEmpty()
                        && (ours.size() != theirs.size()
                                || !arePositive(ours)
                                || !arePositive(theirs)))) {
            throw new IllegalArgumentException(
                    "%s of \"%s\" needs pairs of positive measurements, got %s and %s"
                            .formatted(metric.name(), workload, ours, theirs));
        }
    }

    /** Returns a figure without a peer, whose target cannot be a ratio. */
    public static Figure alone(
            String workload, Metric metric, double value, @Nullable Target target) {
        return new Figure(workload, metric, "", List.of(value), List.of(), target);
    }

    public boolean hasPeer() {
        return !theirs.isEmpty();
    }

    private static boolean arePositive(List<Double> values) {
        return values.stream().allMatch(value -> value > 0 && Double.isFinite(value));
    }

    public double ourMedian() {
        return Statistics.median(ours, Double::doubleValue);
    }

    public double theirMedian() {
        return Statistics.median(theirs, Double::doubleValue);
    }

    /** Returns ours divided by theirs for each pair, in ascending order. */
    public double[] ratios() {
        return new Paired<>(ours, theirs).ratios(Double::doubleValue);
    }

    public double ratio() {
        return Statistics.median(ratios());
    }

    /** Returns whether several pairs were measured, and the range of their ratios includes 1. */
    public boolean isLevel() {
        if (theirs.size() < 2) {
            return false;
        }
        double[] ratios = ratios();
        return ratios[0] <= 1 && ratios[ratios.length - 1] >= 1;
    }

    public boolean missesTarget() {
        return target != null && !target.isMet(target.isRatio() ? ratio() : ourMedian());
    }

    /** Returns how many times better than the peer Jangada is; below 1, it is worse. */
    public double advantage() {
        return metric.isRate() ? ratio() : 1 / ratio();
    }
}
