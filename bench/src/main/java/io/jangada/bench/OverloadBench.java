package io.jangada.bench;

import io.jangada.bench.OpenLoopLoad.RunCounts;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Measures goodput under overload: finds a cluster's peak throughput, then offers multiples of it.
 * The members share one CPU and the load generator has the others, so that the members are the
 * bottleneck.
 */
final class OverloadBench {
    static final List<Double> DEFAULT_MULTIPLES = List.of(1.0, 2.0, 4.0, 10.0);
    private static final ProcessCluster.ResourceLimits LIMITS =
            new ProcessCluster.ResourceLimits(List.of("taskset", "-c", "0"), "512m");

    /** Enough requests in flight to keep the members busy, and few enough that none is rejected. */
    private static final int CONCURRENCY = 64;

    /**
     * The code counts as warm, and the peak as found, after this many consecutive measurements that
     * do not exceed the peak by the factor {@link #GAIN_MIN}.
     */
    private static final int MEASUREMENTS_WITHOUT_GAIN = 3;

    private static final double GAIN_MIN = 1.03;
    private static final int MEASUREMENTS_MAX = 40;

    /**
     * A run that offers less than this fraction of the intended rate is marked with an asterisk.
     */
    private static final double OFFERED_FRACTION_MIN = 0.95;

    private final double seconds;
    private final List<Double> multiples;

    OverloadBench(double seconds, List<Double> multiples) {
        this.seconds = seconds;
        this.multiples = multiples;
    }

    /** Additional clients, which run until they are closed. */
    interface BackgroundClients extends AutoCloseable {
        @Override
        void close();
    }

    /** The offered load, as a multiple of the peak, and its results. */
    record LoadLevel(double multiple, RunCounts counts) {}

    /**
     * The results of one product.
     *
     * @param peak the highest goodput under saturating closed-loop load, in transactions per second
     * @param residentBytes the highest peak resident memory of any member
     */
    record OverloadResult(String product, double peak, List<LoadLevel> rows, long residentBytes) {
        private static final String LINE = "%-8s %6s %9s %9s %8s %10s %9s %8s %8s %6s%n";

        static String header() {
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

        String table() {
            StringBuilder table = new StringBuilder();
            for (LoadLevel row : rows) {
                RunCounts counts = row.counts;
                long failed =
                        counts.recordFailure().values().stream().mapToLong(each -> each).sum();
                table.append(
                        LINE.formatted(
                                product,
                                BenchOutput.formatNumber("%.0f", row.multiple)
                                        + (counts.offered()
                                                        < OFFERED_FRACTION_MIN * row.multiple * peak
                                                ? "*"
                                                : ""),
                                BenchOutput.formatNumber("%.0f", counts.offered()),
                                BenchOutput.formatNumber("%.0f", counts.goodput()),
                                BenchOutput.formatNumber("%.0f %%", 100 * counts.goodput() / peak),
                                BenchOutput.formatNumber(
                                        "%.0f", counts.rejected() / counts.seconds()),
                                BenchOutput.formatNumber("%.0f", failed / counts.seconds()),
                                BenchOutput.formatNumber("%.1f", counts.p50Micros() / 1e3),
                                BenchOutput.formatNumber("%.1f", counts.p99Micros() / 1e3),
                                counts.terms().size()));
            }
            return table
                    + "%s: at most %d MiB resident in one member%n"
                            .formatted(product, residentBytes >> 20);
        }
    }

    OverloadResult run(ProcessCluster.ServerProduct product, Path directory) throws IOException {
        return run(product, directory, _ -> () -> {});
    }

    /**
     * Runs with additional clients. They start after the warm-up, and the peak is measured with
     * them.
     */
    OverloadResult run(
            ProcessCluster.ServerProduct product,
            Path directory,
            Function<ProcessCluster, BackgroundClients> background)
            throws IOException {
        BenchOutput.progress(
                "starting three members of " + product.label + " on one CPU in " + directory);
        try (ProcessCluster cluster = ProcessCluster.start(product, directory, LIMITS, List.of());
                OpenLoopLoad load = new OpenLoopLoad(cluster)) {
            BenchOutput.progress("warming up");
            var _ = findPeak(load);
            List<LoadLevel> rows = new ArrayList<>();
            double peak;
            try (BackgroundClients _ = background.apply(cluster)) {
                BenchOutput.progress("measuring the peak throughput");
                peak = findPeak(load);
                for (double each : multiples) {
                    BenchOutput.progress("offering " + each + " times the peak");
                    rows.add(new LoadLevel(each, load.run(each * peak, seconds)));
                    load.compact();
                }
            }
            BenchOutput.progress("verifying the acknowledged writes");
            BenchOutput.progress("verified " + load.verify() + " transactions");
            return new OverloadResult(product.label, peak, rows, cluster.residentBytesMax());
        }
    }

    /** Returns the highest goodput of enough closed-loop clients to keep the members busy. */
    private double findPeak(OpenLoopLoad load) {
        double peak = 0;
        double last = 0;
        int withoutGain = 0;
        for (int i = 1; withoutGain < MEASUREMENTS_WITHOUT_GAIN; i++) {
            if (i > MEASUREMENTS_MAX) {
                throw new IllegalStateException(
                        "the warm-up does not converge: throughput is still rising, at %.0f transactions per second"
                                .formatted(last));
            }
            last = load.saturate(CONCURRENCY, seconds).goodput();
            load.compact();
            withoutGain = last > GAIN_MIN * peak ? 0 : withoutGain + 1;
            peak = Math.max(peak, last);
            BenchOutput.progress("%.0f transactions per second".formatted(last));
        }
        BenchOutput.progress("the peak is %.0f transactions per second".formatted(peak));
        return peak;
    }
}
