package io.jangada.bench.scenario;

import static io.jangada.bench.report.Target.Bound.AT_MOST;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ClusterCopies;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.PutProbe;
import io.jangada.bench.load.StoreFiller;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Figures;
import io.jangada.bench.report.Paired;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures what the catch-up of a standby that was down costs the clients of its source. */
public final class CatchUpBench {
    private static final int VALUE_BYTES = 100;
    private static final int PUTS_PER_REVISION = 10;

    private CatchUpBench() {}

    /** Writes {@code keys} while the standby is down; throws if it lacks them afterwards. */
    public static List<Figure> run(Path directory, long keys, double baselineSeconds)
            throws IOException, InterruptedException {
        try (var etcd = BenchCluster.start(ServerProduct.ETCD, directory, List.of());
                var standby = ClusterCopies.startStandby(etcd, directory)) {
            standby.kill(IntStream.range(0, standby.size()).toArray());
            BenchOutput.progress(BenchOutput.format("writing %,d keys to etcd", keys));
            new StoreFiller(etcd, VALUE_BYTES, PUTS_PER_REVISION).fillKeys(keys);
            double beforeMillis;
            try (PutProbe probe = new PutProbe(etcd)) {
                TimeUnit.NANOSECONDS.sleep((long) (baselineSeconds * 1e9));
                beforeMillis = probe.finish();
            }
            String workload = BenchOutput.format("A standby catches up on %,d puts", keys);
            Figures figures = new Figures().of(workload, "the time before");
            long startNanos = System.nanoTime();
            try (PutProbe probe = new PutProbe(etcd)) {
                for (int i = 0; i < standby.size(); i++) {
                    // A standby has machines of its own, so it must not take the cores from etcd.
                    List<String> command = new ArrayList<>(List.of("nice", "-n", "10"));
                    command.addAll(standby.command(i, standby.data(i)));
                    standby.start(i, command);
                }
                IntStream.range(0, standby.size())
                        .forEach(i -> standby.awaitKey(i, StoreFiller.key(keys - 1)));
                var millis = Paired.of(probe.finish(), beforeMillis);
                figures.cost("mean put to etcd", "ms", millis, AT_MOST.ratio(1.5))
                        .alone(
                                "start and catch-up",
                                "s",
                                (System.nanoTime() - startNanos) / 1e9,
                                null);
            }
            new StoreFiller(standby, VALUE_BYTES).verifySample(0, keys);
            return figures.list();
        }
    }
}
