package io.jangada.bench;

import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.load.ClosedLoopLoad;
import io.jangada.bench.load.ClosedLoopLoad.OperationKind;
import io.jangada.bench.scenario.ClusterBench;
import io.jangada.bench.scenario.LargeStoreBench;
import io.jangada.bench.scenario.LargeStoreBench.StoreCost;
import io.jangada.bench.scenario.StoreReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

/** The {@code bench store} command. */
@Command(
        name = "store",
        description = {
            "Measures what a large store costs in memory, disk, restart and join time.",
            "Three members of Jangada, with the default memory budget, and then of etcd",
            "store values of 1 KiB, once for each number of keys. Last, puts and gets on",
            "data that fits the cache are compared with Jangada's in-memory store."
        })
final class StoreCommand extends BenchCommand {

    /** Four members with etcd's overhead, and a snapshot on its way to the fourth. */
    private static final long DISK_BYTES_PER_KEY = 8 << 10;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "500000",
            description =
                    "Number of keys; 0 skips the comparison with etcd (default: ${DEFAULT-VALUE}).")
    int keys;

    @Option(
            names = "--scale",
            paramLabel = "N",
            defaultValue = "10",
            description =
                    "Repeat with this many times the keys; 1 skips that (default:"
                            + " ${DEFAULT-VALUE}).")
    int scale;

    @Option(
            names = "--times",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of restarts of each kind (default: ${DEFAULT-VALUE}).")
    int times;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "20",
            description =
                    "Duration of each measurement of puts and gets; 0 skips them (default:"
                            + " ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "90",
            description = "Seconds of load before those (default: ${DEFAULT-VALUE}).")
    double warmUp;

    @Option(
            names = "--hot-keys",
            paramLabel = "N",
            defaultValue = "25000",
            description =
                    "Number of keys in the comparison with the in-memory store. The default fits"
                            + " the store's cache (default: ${DEFAULT-VALUE}).")
    int hotKeys;

    @Override
    void run() throws IOException, InterruptedException {
        if (keys < 0 || scale < 1 || times < 1) {
            throw new IllegalArgumentException(
                    "--keys must be at least 0, and --scale and --times at least 1; were %d, %d and %d"
                            .formatted(keys, scale, times));
        }
        requireFromOneTo(ClosedLoopLoad.KEYS, "--hot-keys", hotKeys);
        if (keys > 0) {
            folder.requireFreeBytes((double) keys * scale * DISK_BYTES_PER_KEY, "lower --scale");
            // The larger store goes first, so that a machine that cannot hold it fails early.
            StoreCost large = compareWithEtcd((long) keys * scale);
            if (scale > 1) {
                StoreCost small = compareWithEtcd(keys);
                System.out.println(StoreReport.growth(scale, large, small));
            }
        }
        if (seconds != 0) {
            compareWithMemory();
        }
    }

    private StoreCost compareWithEtcd(long count) throws IOException, InterruptedException {
        var bench = new LargeStoreBench(times);
        StoreCost ours = folder.use(run -> bench.run(ServerProduct.JANGADA, count, run));
        StoreCost etcd = folder.use(run -> bench.run(ServerProduct.ETCD, count, run));
        System.out.println(StoreReport.againstEtcd(count, ours, etcd));
        return ours;
    }

    private void compareWithMemory() throws IOException, InterruptedException {
        var rows =
                List.of(
                        new ClusterBench.BenchWorkload(OperationKind.PUT, 100, false),
                        new ClusterBench.BenchWorkload(OperationKind.GET, 100, false));
        var bench = new ClusterBench(seconds, warmUp, hotKeys);
        var results = folder.use(run -> bench.run(run, rows, ServerProduct.JANGADA_IN_MEMORY));
        System.out.print(StoreReport.againstMemory(results));
    }
}
