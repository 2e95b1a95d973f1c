package io.jangada.bench.scenario;

import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;
import io.jangada.bench.report.Statistics;
import io.jangada.bench.scenario.LargeStoreBench.StoreCost;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** Formats the results of {@code bench store} as ratios, each beside its target. */
public final class StoreReport {

    private static final double MIB = 1 << 20;
    private static final double NO_TARGET = Double.NaN;

    /** Restarts of a few seconds vary by about this factor from one run to the next. */
    private static final double NOT_GROWING = 1.25;

    private StoreReport() {}

    public static String againstEtcd(long keys, StoreCost ours, StoreCost etcd) {
        var costs = Paired.of(ours, etcd);
        return line(keys + " keys of 1 KiB", "jangada", "etcd", "ratio", "target")
                + row("resident memory, MiB", costs, cost -> cost.residentBytes() / MIB, 2)
                + row("after a restart, MiB", costs, cost -> cost.restartedBytes() / MIB, 2)
                + row(
                        "without mapped files, MiB",
                        costs,
                        cost -> cost.anonymousBytes() / MIB,
                        NO_TARGET)
                + row("disk, MiB", costs, cost -> cost.diskBytes() / MIB, 1)
                + row("restart of a member, s", costs, StoreCost::memberRestartSeconds, 0.5)
                + row("restart of all three, s", costs, StoreCost::clusterRestartSeconds, 0.5)
                + row("join, s", costs, StoreCost::joinSeconds, 1);
    }

    public static String growth(int scale, StoreCost large, StoreCost small) {
        var costs = Paired.of(large, small);
        return line("jangada as the data grows", scale + " x", "1 x", "ratio", "target")
                + row("resident memory, MiB", costs, cost -> cost.residentBytes() / MIB, 1.25)
                + row("restart of a member, s", costs, StoreCost::memberRestartSeconds, NOT_GROWING)
                + row(
                        "restart of all three, s",
                        costs,
                        StoreCost::clusterRestartSeconds,
                        NOT_GROWING);
    }

    public static String againstMemory(List<ClusterBench.WorkloadResult> results) {
        StringBuilder table =
                new StringBuilder(line("operations/s", "on disk", "in memory", "ratio", "target"));
        for (ClusterBench.WorkloadResult result : results) {
            Paired<LoadMeasurement> pairs = result.pairs();
            double ratio = pairs.ratio(LoadMeasurement::rate);
            table.append(
                    line(
                            result.row().kind().label + ", " + result.row().clients() + " clients",
                            number(Statistics.median(pairs.ours(), LoadMeasurement::rate)),
                            number(Statistics.median(pairs.theirs(), LoadMeasurement::rate)),
                            number(ratio),
                            "at least 0.90: %s (pairs: %s)"
                                    .formatted(
                                            verdict(ratio >= 0.9),
                                            pairs.range(LoadMeasurement::rate))));
        }
        return table.toString();
    }

    private static String row(
            String name,
            Paired<StoreCost> costs,
            ToDoubleFunction<StoreCost> figure,
            double ratioMax) {
        double ratio = costs.ratio(figure);
        return line(
                name,
                number(figure.applyAsDouble(costs.ours().getFirst())),
                number(figure.applyAsDouble(costs.theirs().getFirst())),
                number(ratio),
                Double.isNaN(ratioMax)
                        ? ""
                        : "at most " + number(ratioMax) + ": " + verdict(ratio <= ratioMax));
    }

    private static String verdict(boolean met) {
        return met ? "met" : "MISSED";
    }

    private static String number(double value) {
        return BenchOutput.format(value < 100 ? "%.2f" : "%.0f", value);
    }

    private static String line(String name, String a, String b, String ratio, String target) {
        return "%-30s %10s %10s %6s  %s".formatted(name, a, b, ratio, target).stripTrailing()
                + "\n";
    }
}
