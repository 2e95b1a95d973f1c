package io.jangada.bench.scenario;

import io.jangada.bench.cluster.ProcessCluster;
import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.load.OpenLoopLoad;
import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.report.BenchOutput;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * Measures goodput under overload: finds a cluster's capacity, then offers multiples of it. The
 * members share one CPU and the load generator has the others, so that the members are the
 * bottleneck. Each round measures every load once, so that a slow period of the machine affects
 * them all.
 */
public record OverloadBench(double seconds, List<Double> multiples, int rounds) {
    public static final List<Double> DEFAULT_MULTIPLES = List.of(1.0, 2.0, 4.0, 10.0);
    private static final ProcessCluster.ResourceLimits LIMITS =
            new ProcessCluster.ResourceLimits(List.of("taskset", "-c", "0"), "512m");

    /** Enough requests in flight to keep the members busy, and few enough that none is rejected. */
    private static final int CONCURRENCY = 64;

    /**
     * The code counts as warm, and the capacity as found, after this many consecutive measurements
     * that do not exceed the best by the factor {@link #GAIN_MIN}.
     */
    private static final int MEASUREMENTS_WITHOUT_GAIN = 3;

    private static final double GAIN_MIN = 1.03;
    private static final int MEASUREMENTS_MAX = 40;

    /** Additional clients, which run until they are closed. */
    public interface BackgroundClients extends AutoCloseable {
        @Override
        void close();
    }

    public OverloadResult run(ServerProduct product, Path directory) throws IOException {
        return run(product, directory, _ -> () -> {});
    }

    /**
     * Runs with additional clients. They start after the warm-up, and the capacity is measured with
     * them.
     */
    public OverloadResult run(
            ServerProduct product,
            Path directory,
            Function<ProcessCluster, BackgroundClients> background)
            throws IOException {
        BenchOutput.progress(
                "starting three members of " + product.label + " on one CPU in " + directory);
        try (ProcessCluster cluster = ProcessCluster.start(product, directory, LIMITS, List.of());
                OpenLoopLoad load = new OpenLoopLoad(cluster)) {
            BenchOutput.progress("warming up");
            findCapacity(load);
            OverloadRounds measured;
            try (BackgroundClients _ = background.apply(cluster)) {
                BenchOutput.progress("measuring the capacity");
                measured = new OverloadRounds(findCapacity(load), multiples);
                for (int round = 1; round <= rounds; round++) {
                    BenchOutput.progress("round %d of %d".formatted(round, rounds));
                    measured.runRound(saturate(load), rate -> offer(load, rate));
                }
            }
            BenchOutput.progress("verifying the acknowledged writes");
            BenchOutput.progress("verified " + load.verify() + " transactions");
            return measured.result(product.label, cluster.residentBytesMax());
        }
    }

    /** Returns the highest goodput of enough closed-loop clients to keep the members busy. */
    private double findCapacity(OpenLoopLoad load) {
        double best = 0;
        double last = 0;
        int withoutGain = 0;
        for (int i = 1; withoutGain < MEASUREMENTS_WITHOUT_GAIN; i++) {
            if (i > MEASUREMENTS_MAX) {
                throw new IllegalStateException(
                        "the warm-up does not converge: throughput is still rising, at %.0f transactions per second"
                                .formatted(last));
            }
            last = saturate(load).goodput();
            withoutGain = last > GAIN_MIN * best ? 0 : withoutGain + 1;
            best = Math.max(best, last);
        }
        BenchOutput.progress("the capacity is %.0f transactions per second".formatted(best));
        return best;
    }

    private RunCounts saturate(OpenLoopLoad load) {
        RunCounts counts = load.saturate(CONCURRENCY, seconds);
        load.compact();
        BenchOutput.progress(
                "closed loop: %.0f transactions per second".formatted(counts.goodput()));
        return counts;
    }

    private RunCounts offer(OpenLoopLoad load, double rate) {
        RunCounts counts = load.run(rate, seconds);
        load.compact();
        BenchOutput.progress(
                "offered %.0f transactions per second, completed %.0f"
                        .formatted(rate, counts.goodput()));
        return counts;
    }
}
