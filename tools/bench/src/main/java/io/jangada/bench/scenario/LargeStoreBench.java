package io.jangada.bench.scenario;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Learner;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.StoreFiller;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Statistics;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Measures what a store of a given size costs one product: memory, disk, restart and join. */
public record LargeStoreBench(int times) {
    private static final List<String> FREQUENT_SNAPSHOTS = List.of("--snapshot-count", "1000");

    /** More than the 5,000 entries that members keep after a snapshot. */
    private static final int PADDING_PUTS = 8000;

    private static final int VALUE_BYTES = 1024;

    /**
     * The result for one product and size. Sizes are those of the largest member, and restarts are
     * medians.
     *
     * @param residentBytes the resident memory after the writes
     * @param restartedBytes the resident memory after the restarts
     * @param anonymousBytes the latter without mapped files, which the kernel can evict
     */
    public record StoreCost(
            long residentBytes,
            long restartedBytes,
            long anonymousBytes,
            long diskBytes,
            double memberRestartSeconds,
            double clusterRestartSeconds,
            double joinSeconds) {}

    public StoreCost run(ServerProduct product, long keys, Path directory)
            throws IOException, InterruptedException {
        BenchOutput.progress("starting three members of " + product.label + " in " + directory);
        try (BenchCluster cluster = BenchCluster.start(product, directory, FREQUENT_SNAPSHOTS)) {
            StoreFiller filler = new StoreFiller(cluster, VALUE_BYTES);
            BenchOutput.progress("writing " + keys + " keys");
            long startNanos = System.nanoTime();
            filler.fillKeys(keys);
            BenchOutput.progress(
                    "written in %.0f s".formatted((System.nanoTime() - startNanos) / 1e9));
            filler.pad(PADDING_PUTS);
            cluster.awaitSnapshots();
            long disk = 0;
            for (int member = 0; member < cluster.size(); member++) {
                filler.verifySample(member, keys);
                disk = Math.max(disk, cluster.usage.diskBytes(member));
            }
            long resident = cluster.usage.statusBytesMax("VmRSS");
            double[] member = new double[times];
            double[] all = new double[times];
            for (int i = 0; i < times; i++) {
                member[i] = restart(cluster, (cluster.leader() + 1) % cluster.size());
                all[i] = restart(cluster, 0, 1, 2);
            }
            for (int i = 0; i < cluster.size(); i++) {
                filler.verifySample(i, keys);
            }
            long restarted = cluster.usage.statusBytesMax("VmRSS");
            long anonymous = cluster.usage.statusBytesMax("RssAnon");
            double join = join(cluster, filler, keys);
            StoreCost cost =
                    new StoreCost(
                            resident,
                            restarted,
                            anonymous,
                            disk,
                            Statistics.median(member),
                            Statistics.median(all),
                            join);
            BenchOutput.progress(product.label + ": " + cost);
            return cost;
        }
    }

    /** Kills the members, and returns the seconds until each has served a linearizable read. */
    private static double restart(BenchCluster cluster, int... members) {
        IntStream.of(members).forEach(cluster::kill);
        double seconds = cluster.restartAndAwait(members);
        BenchOutput.progress("restart of %d: %.2f s".formatted(members.length, seconds));
        return seconds;
    }

    /** Returns the seconds until a new member votes and has served a linearizable read. */
    private static double join(BenchCluster cluster, StoreFiller filler, long keys)
            throws IOException {
        Learner learner = Learner.add(cluster);
        long startNanos = System.nanoTime();
        cluster.start(learner.index());
        cluster.awaitKey(learner.index(), StoreFiller.key(keys - 1));
        learner.promote();
        cluster.awaitServing(learner.index());
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        filler.verifySample(learner.index(), keys);
        return seconds;
    }
}
