package io.jangada.bench.scenario;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.load.SteadyWriter;
import io.jangada.bench.load.SteadyWriter.SteadyMeasurement;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Restarts the members one at a time under a fixed load, as an upgrade does, with the leader last.
 *
 * @param settleSeconds the time from one member's first linearizable read to the next member's
 *     SIGTERM
 */
public record RollingRestartBench(double putsPerSecond, double settleSeconds) {
    public SteadyMeasurement run(BenchCluster cluster) throws IOException, InterruptedException {
        int leader = cluster.leader();
        try (SteadyWriter writer = new SteadyWriter(cluster, putsPerSecond)) {
            TimeUnit.SECONDS.sleep(1);
            for (int i = 1; i <= cluster.size(); i++) {
                int member = (leader + i) % cluster.size();
                cluster.terminate(member);
                cluster.restartAndAwait(member);
                TimeUnit.NANOSECONDS.sleep((long) (settleSeconds * 1e9));
            }
            return writer.finish();
        }
    }
}
