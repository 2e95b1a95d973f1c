package io.jangada.bench.scenario;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.StoreFiller;
import io.jangada.bench.report.BenchOutput;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures how long a killed follower takes to serve again, with a long log and with a snapshot.
 */
public record RestartBench(int mebibytes, int times) {
    static final List<String> FREQUENT_SNAPSHOTS = List.of("--snapshot-count", "1000");

    /** More than the 5,000 entries that members keep after a snapshot. */
    static final int PADDING_PUTS = 8000;

    /**
     * The results of one product with one state on disk.
     *
     * @param seconds for each restart, the time from process start to the first linearizable read
     * @param diskBytes total size of the member's files
     */
    public record RestartResult(String state, List<Double> seconds, long diskBytes) {}

    public List<RestartResult> run(ServerProduct product, Path directory)
            throws IOException, InterruptedException {
        BenchOutput.progress("starting three members of " + product.label + " in " + directory);
        try (BenchCluster cluster = BenchCluster.start(product, directory, logOnly(product))) {
            List<RestartResult> rows = new ArrayList<>();
            BenchOutput.progress("writing " + mebibytes + " MiB");
            new StoreFiller(cluster).fill((long) mebibytes << 20);
            rows.add(measure("a long log", cluster));
            BenchOutput.progress("writing snapshots");
            cluster.restartWith(FREQUENT_SNAPSHOTS);
            new StoreFiller(cluster).pad(PADDING_PUTS);
            cluster.awaitSnapshots();
            rows.add(measure("a short log", cluster));
            return rows;
        }
    }

    /** Flags that prevent snapshots. etcd still keeps its backend up to date alongside the log. */
    private static List<String> logOnly(ServerProduct product) {
        return product == ServerProduct.ETCD
                ? List.of("--snapshot-count", "1000000000")
                : List.of("--snapshot-bytes", Long.toString(Long.MAX_VALUE));
    }

    private RestartResult measure(String state, BenchCluster cluster) throws IOException {
        int follower = (cluster.leader() + 1) % cluster.size();
        List<Double> seconds = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            cluster.kill(follower);
            double took = cluster.restartAndAwait(follower);
            seconds.add(took);
            BenchOutput.progress("%s, %s: %.2f s".formatted(cluster.product.label, state, took));
        }
        return new RestartResult(state, seconds, cluster.usage.diskBytes(follower));
    }
}
