package io.jangada.bench.scenario;

import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.report.BenchOutput;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.Stream;

/**
 * What {@link OverloadBench} measured for one product.
 *
 * @param capacity the best closed-loop measurement before the rounds, in transactions per second;
 *     {@link OverloadRounds} derives the offered loads from it
 * @param closedLoop the closed-loop measurement of each round
 * @param residentBytes the highest peak resident memory of any member
 */
public record OverloadResult(
        String product,
        double capacity,
        List<RunCounts> closedLoop,
        List<LoadLevel> levels,
        long residentBytes) {
    private static final String LINE = "%-8s %6s %9s %9s %8s %10s %9s %8s %8s %6s%n";

    /**
     * A load that reaches less than this fraction of its intended rate is marked with an asterisk.
     */
    private static final double OFFERED_FRACTION_MIN = 0.95;

    /** An offered load, as a multiple of the capacity, and its measurement in each round. */
    public record LoadLevel(double multiple, List<RunCounts> runs) {
        public RunCounts total() {
            return sum(runs);
        }
    }

    private static RunCounts sum(List<RunCounts> runs) {
        return runs.stream().reduce(RunCounts::plus).orElseThrow();
    }

    /**
     * Returns the highest goodput of any load, averaged over the rounds. It need not be that of the
     * closed loop, because overload makes larger batches.
     */
    public double peak() {
        return levels.stream()
                .mapToDouble(level -> level.total().goodput())
                .reduce(sum(closedLoop).goodput(), Math::max);
    }

    /** Returns a goodput as a percentage of the peak, rounded down. */
    public long percentOfPeak(RunCounts counts) {
        return (long) (100 * (counts.goodput() / peak()));
    }

    /** Adds up the measurements of all rounds and loads. */
    public RunCounts total() {
        return sum(allRuns());
    }

    /**
     * Divides the lowest goodput of a single measurement by the highest, or by the capacity if that
     * is higher. This shows a collapse in one round and a lasting loss, which the means can hide.
     */
    public double worstToBestRatio() {
        DoubleSummaryStatistics goodputs =
                allRuns().stream().mapToDouble(RunCounts::goodput).summaryStatistics();
        return goodputs.getMin() / Math.max(capacity, goodputs.getMax());
    }

    private List<RunCounts> allRuns() {
        return Stream.concat(
                        closedLoop.stream(), levels.stream().flatMap(level -> level.runs.stream()))
                .toList();
    }

    public static String header() {
        return LINE.formatted(
                "",
                "load",
                "offered/s",
                "done/s",
                "of peak",
                "rejected/s",
                "failed/s",
                "p50 ms",
                "p99 ms",
                "terms");
    }

    public String table() {
        StringBuilder table = new StringBuilder(line("closed", sum(closedLoop)));
        for (LoadLevel level : levels) {
            RunCounts total = level.total();
            boolean keptUp = total.offered() >= OFFERED_FRACTION_MIN * level.multiple * capacity;
            table.append(
                    line(BenchOutput.format("%.0f", level.multiple) + (keptUp ? "" : "*"), total));
        }
        return table
                + "%s: at most %d MiB resident in one member%n"
                        .formatted(product, residentBytes >> 20);
    }

    private String line(String load, RunCounts counts) {
        long failed = counts.failures().values().stream().mapToLong(each -> each).sum();
        return LINE.formatted(
                product,
                load,
                BenchOutput.format("%.0f", counts.offered()),
                BenchOutput.format("%.0f", counts.goodput()),
                percentOfPeak(counts) + " %",
                BenchOutput.format("%.0f", counts.rejected() / counts.seconds()),
                BenchOutput.format("%.0f", failed / counts.seconds()),
                BenchOutput.format("%.1f", counts.p50Micros() / 1e3),
                BenchOutput.format("%.1f", counts.p99Micros() / 1e3),
                counts.terms().size());
    }
}
