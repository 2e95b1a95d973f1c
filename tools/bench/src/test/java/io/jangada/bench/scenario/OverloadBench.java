package io.jangada.bench.scenario;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.OpenLoopLoad;
import io.jangada.bench.load.OpenLoopLoad.RunCounts;
import io.jangada.bench.report.BenchOutput;
import io.jangada.testing.cluster.MemberHosts;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Measures goodput under overload: finds a cluster's capacity, then offers multiples of it. The
 * members share one CPU and the load generator has the others, so that the members are the
 * bottleneck. Each round measures every load once, so that a slow period of the machine affects
 * them all. A {@link CpuControl} records the machine's speed during each measurement.
 */
public record OverloadBench(double seconds, List<Double> multiples, int rounds) {
    private static final String CPU = "0";

    /** The members share one CPU, and have heaps of 512 MiB. */
    private static final MemberHosts LIMITS =
            new MemberHosts() {
                @Override
                public List<String> commandPrefix(int member) {
                    String options = System.getenv().getOrDefault("JANGADA_JAVA_OPTS", "");
                    String variable = "JANGADA_JAVA_OPTS=" + options + " -Xmx512m";
                    return List.of("env", variable, "taskset", "-c", CPU);
                }
            };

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

    /** A measurement, and the control's speed during it. */
    private record Sample(RunCounts counts, double speed) {}

    /**
     * Runs with additional clients. They start after the warm-up, and the capacity is measured with
     * them.
     */
    public ControlledOverload run(
            ServerProduct product,
            Path directory,
            Function<BenchCluster, BackgroundClients> background)
            throws IOException {
        BenchOutput.progress(
                "starting three members of " + product.label + " on one CPU in " + directory);
        try (BenchCluster cluster = BenchCluster.start(product, directory, LIMITS, List.of());
                OpenLoopLoad load = new OpenLoopLoad(cluster);
                CpuControl control = new CpuControl(CPU)) {
            BenchOutput.progress("warming up");
            findCapacity(load, control);
            Map<RunCounts, Double> speeds = new HashMap<>();
            OverloadRounds measured;
            try (BackgroundClients _ = background.apply(cluster)) {
                BenchOutput.progress("measuring the capacity");
                Sample capacity = findCapacity(load, control);
                Function<Sample, RunCounts> keepSpeed =
                        sample -> {
                            speeds.put(sample.counts, sample.speed / capacity.speed);
                            return sample.counts;
                        };
                measured = new OverloadRounds(capacity.counts.goodput(), multiples);
                for (int round = 1; round <= rounds; round++) {
                    BenchOutput.progress("round %d of %d".formatted(round, rounds));
                    measured.runRound(
                            keepSpeed.apply(saturate(load, control)),
                            rate -> keepSpeed.apply(offer(load, control, rate)));
                }
            }
            BenchOutput.progress("verifying the acknowledged writes");
            BenchOutput.progress("verified " + load.verify() + " transactions");
            return new ControlledOverload(
                    measured.result(product.label, cluster.usage.residentBytesMax()), speeds);
        }
    }

    /** Returns the best measurement of enough closed-loop clients to keep the members busy. */
    private Sample findCapacity(OpenLoopLoad load, CpuControl control) {
        Sample best = saturate(load, control);
        int withoutGain = 0;
        for (int i = 2; withoutGain < MEASUREMENTS_WITHOUT_GAIN; i++) {
            if (i > MEASUREMENTS_MAX) {
                throw new IllegalStateException(
                        "the warm-up does not converge: throughput is still rising, at %.0f transactions per second"
                                .formatted(best.counts.goodput()));
            }
            Sample last = saturate(load, control);
            double goodput = last.counts.goodput();
            withoutGain = goodput > GAIN_MIN * best.counts.goodput() ? 0 : withoutGain + 1;
            best = goodput > best.counts.goodput() ? last : best;
        }
        BenchOutput.progress(
                "the capacity is %.0f transactions per second".formatted(best.counts.goodput()));
        return best;
    }

    private Sample saturate(OpenLoopLoad load, CpuControl control) {
        return measure("closed loop", load, control, () -> load.saturate(CONCURRENCY, seconds));
    }

    private Sample offer(OpenLoopLoad load, CpuControl control, double rate) {
        return measure(
                "offered %.0f".formatted(rate), load, control, () -> load.run(rate, seconds));
    }

    private static Sample measure(
            String name, OpenLoopLoad load, CpuControl control, Supplier<RunCounts> run) {
        CpuControl.Reading start = control.read();
        Sample sample = new Sample(run.get(), control.read().speedSince(start));
        load.compact();
        BenchOutput.progress(
                "%s: %.0f transactions per second, at a control speed of %.0f"
                        .formatted(name, sample.counts.goodput(), sample.speed));
        return sample;
    }
}
