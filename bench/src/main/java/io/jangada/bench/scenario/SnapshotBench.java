package io.jangada.bench.scenario;

import io.jangada.bench.cluster.ProcessCluster;
import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.load.ClosedLoopLoad;
import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.load.StoreFiller;
import io.jangada.bench.report.BenchOutput;

import org.HdrHistogram.ConcurrentHistogram;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Compares puts while the members write snapshots of a large store with puts while they do not,
 * within one run.
 */
public record SnapshotBench(
        int mebibytes, int clients, double warmUpSeconds, double seconds, int logMebibytes) {

    /** The puts that completed in one phase. Its {@code seconds} need not be contiguous. */
    public record PhaseLatency(
            long puts, double seconds, long p50Micros, long p99Micros, long maxMicros) {
        static PhaseLatency of(ConcurrentHistogram latencies, double seconds) {
            return new PhaseLatency(
                    latencies.getTotalCount(),
                    seconds,
                    latencies.getValueAtPercentile(50) / 1000,
                    latencies.getValueAtPercentile(99) / 1000,
                    latencies.getMaxValue() / 1000);
        }

        public double rate() {
            return puts / seconds;
        }
    }

    /**
     * The result of a run.
     *
     * @param snapshotBytes size of the largest snapshot on disk
     * @param snapshots number of snapshot rounds; all members write theirs at about the same time
     */
    public record SnapshotBenchResult(
            long snapshotBytes, int snapshots, PhaseLatency without, PhaseLatency during) {}

    public SnapshotBenchResult run(Path directory) throws IOException, InterruptedException {
        BenchOutput.progress("starting three members in " + directory);
        try (var cluster =
                        ProcessCluster.start(
                                ServerProduct.JANGADA_IN_MEMORY, directory, List.of());
                SnapshotFileMonitor monitor = new SnapshotFileMonitor(cluster.dataDirectories())) {
            BenchOutput.progress("writing " + mebibytes + " MiB");
            new StoreFiller(cluster).fill((long) mebibytes << 20);
            cluster.restartWith(
                    List.of("--snapshot-bytes", Long.toString((long) logMebibytes << 20)));
            ClosedLoopLoad load = new ClosedLoopLoad(cluster);
            BenchOutput.progress("warming up");
            load.run(OperationKind.PUT, clients, false, warmUpSeconds);
            monitor.awaitQuiet();
            BenchOutput.progress("measuring");
            SnapshotBenchResult result = measure(load, monitor);
            BenchOutput.progress("verifying the acknowledged writes");
            BenchOutput.progress("verified " + load.verify() + " keys");
            return result;
        }
    }

    private SnapshotBenchResult measure(ClosedLoopLoad load, SnapshotFileMonitor monitor)
            throws InterruptedException {
        ConcurrentHistogram without = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);
        ConcurrentHistogram during = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);
        SnapshotFileMonitor.SnapshotTotals before = monitor.totals();
        load.run(
                OperationKind.PUT,
                clients,
                false,
                seconds,
                nanos -> (monitor.isInProgress() ? during : without).recordValue(nanos));
        SnapshotFileMonitor.SnapshotTotals after = monitor.totals();
        int snapshots = after.snapshots() - before.snapshots();
        if (snapshots == 0 || without.getTotalCount() == 0) {
            throw new IllegalStateException(
                    "the run needs time both during and between snapshots, but %d were started; adjust --seconds or --log-mib"
                            .formatted(snapshots));
        }
        return new SnapshotBenchResult(
                after.largestBytes(),
                snapshots,
                PhaseLatency.of(without, after.quietSeconds() - before.quietSeconds()),
                PhaseLatency.of(during, after.busySeconds() - before.busySeconds()));
    }
}
