package io.jangada.bench.scenario;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.ClosedLoopLoad;
import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Figures;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Compares throughput and latency of three Jangada members and three etcd members. Each workload is
 * measured in the order A B B A, so that drift affects both alike.
 */
public record ClusterBench(double seconds, double warmUpSeconds) {
    /** One workload, which is one row of the result table. */
    public record BenchWorkload(OperationKind kind, int clients, boolean leaderOnly) {
        /**
         * Returns whether this workload runs code that the warm-up with puts and gets leaves cold.
         */
        boolean needsOwnWarmUp() {
            return kind == OperationKind.RENEW || kind == OperationKind.WATCH;
        }

        public String label() {
            return "%s, %d client%s on %s"
                    .formatted(
                            kind.label,
                            clients,
                            clients == 1 ? "" : "s",
                            leaderOnly
                                    ? "the leader"
                                    : clients == 1 ? "a follower" : "all members");
        }
    }

    private static final double ETCD_WARM_UP_MAX_SECONDS = 30;

    private static final List<BenchWorkload> ROWS =
            List.of(
                    new BenchWorkload(OperationKind.PUT, 1, false),
                    new BenchWorkload(OperationKind.PUT, 1, true),
                    new BenchWorkload(OperationKind.PUT, 100, false),
                    new BenchWorkload(OperationKind.PUT, 100, true),
                    new BenchWorkload(OperationKind.PUT, 1000, false),
                    new BenchWorkload(OperationKind.PUT, 1000, true),
                    new BenchWorkload(OperationKind.GET, 1, false),
                    new BenchWorkload(OperationKind.GET, 100, false),
                    new BenchWorkload(OperationKind.GET, 100, true),
                    new BenchWorkload(OperationKind.GET, 1000, false),
                    new BenchWorkload(OperationKind.RENEW, 1000, false),
                    // The baseline: the cost of the puts that the watchers receive.
                    new BenchWorkload(OperationKind.WATCH, 1, false),
                    new BenchWorkload(OperationKind.WATCH, 1000, false),
                    new BenchWorkload(OperationKind.WATCH, 10_000, false));

    /** Returns the workloads whose label contains all of {@code words}; throws if there is none. */
    public static List<BenchWorkload> rows(List<String> words) {
        List<BenchWorkload> rows =
                ROWS.stream()
                        .filter(row -> List.of(row.label().split("[ ,]+", -1)).containsAll(words))
                        .toList();
        if (rows.isEmpty()) {
            throw new IllegalArgumentException(
                    "no row has all of the words %s; the rows are:\n%s"
                            .formatted(
                                    String.join(",", words),
                                    ROWS.stream()
                                            .map(row -> "  " + row.label())
                                            .collect(Collectors.joining("\n"))));
        }
        return rows;
    }

    public List<Figure> run(Path directory, List<BenchWorkload> rows)
            throws IOException, InterruptedException {
        BenchOutput.progress("starting three members of each product in " + directory);
        try (var ours = BenchCluster.start(ServerProduct.JANGADA, directory, List.of());
                var theirs = BenchCluster.start(ServerProduct.ETCD, directory, List.of())) {
            ClosedLoopLoad a = new ClosedLoopLoad(ours);
            ClosedLoopLoad b = new ClosedLoopLoad(theirs);
            boolean keys = !rows.stream().allMatch(BenchWorkload::needsOwnWarmUp);
            if (keys) {
                warmUp(a, ServerProduct.JANGADA);
                warmUp(b, ServerProduct.ETCD);
            }
            Figures figures = new Figures();
            for (BenchWorkload row : rows) {
                BenchOutput.progress(row.label());
                if (row.needsOwnWarmUp()) {
                    warmUp(row, a, ServerProduct.JANGADA);
                    warmUp(row, b, ServerProduct.ETCD);
                }
                var pairs = Paired.measure(2, a, b, load -> runOnce(row, load));
                figures.of(row.label())
                        .rate("operations/s", pairs, null)
                        .p50("p50", pairs, null)
                        .p99("p99", pairs, null)
                        .cpu("operation", pairs, null);
            }
            if (keys) {
                BenchOutput.progress("verifying the acknowledged writes");
                BenchOutput.progress(
                        "verified %s keys of jangada and %s of etcd"
                                .formatted(a.verify(), b.verify()));
            }
            return figures.list();
        }
    }

    /**
     * Returns the warm-up time in seconds. The JIT can need minutes on a slow machine; etcd is
     * compiled ahead of time.
     */
    double warmUpSecondsFor(ServerProduct product) {
        return product == ServerProduct.ETCD
                ? Math.min(warmUpSeconds, ETCD_WARM_UP_MAX_SECONDS)
                : warmUpSeconds;
    }

    private void warmUp(ClosedLoopLoad load, ServerProduct product)
            throws IOException, InterruptedException {
        BenchOutput.progress("warming up " + product.label);
        load.run(OperationKind.PUT, 100, false, warmUpSecondsFor(product) * 2 / 3);
        load.run(OperationKind.GET, 100, false, warmUpSecondsFor(product) / 3);
        load.compact();
    }

    /**
     * Warms up with runs like the measured ones, so that their setup and teardown get compiled too.
     */
    private void warmUp(BenchWorkload row, ClosedLoopLoad load, ServerProduct product)
            throws IOException, InterruptedException {
        for (double left = warmUpSecondsFor(product); left > 0; left -= seconds) {
            LoadMeasurement run = runOnce(row, load);
            BenchOutput.progress(
                    "warming up %s, %.0f s left: p99 %d us, %.2f us of CPU per operation"
                            .formatted(
                                    product.label,
                                    Math.max(0, left - seconds),
                                    run.p99Micros(),
                                    run.cpuMicrosPerOperation()));
        }
    }

    private LoadMeasurement runOnce(BenchWorkload row, ClosedLoopLoad load)
            throws IOException, InterruptedException {
        LoadMeasurement measured = load.run(row.kind(), row.clients(), row.leaderOnly(), seconds);
        if (row.kind() == OperationKind.PUT || row.kind() == OperationKind.WATCH) {
            load.compact();
        }
        return measured;
    }
}
