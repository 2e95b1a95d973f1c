package io.jangada.bench.scenario;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.load.RetryingWriters;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Paired;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the longest pause in acknowledged writes when the leader is killed, and when it rejoins.
 */
public final class FailoverBench {
    private static final int CLIENTS = 6;

    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int WRITES_PER_PHASE = 500;

    private FailoverBench() {}

    /** Returns, for each kill, the longest gap between acknowledgements in milliseconds. */
    public static Paired<Double> run(BenchCluster ours, BenchCluster theirs, int kills)
            throws IOException, InterruptedException {
        try (RetryingWriters a = new RetryingWriters(ours, CLIENTS);
                RetryingWriters b = new RetryingWriters(theirs, CLIENTS)) {
            Paired<Double> millis = Paired.measure(kills, a, b, FailoverBench::measure);
            BenchOutput.progress(
                    "verified " + a.verify() + " puts of jangada and " + b.verify() + " of etcd");
            return millis;
        }
    }

    private static double measure(RetryingWriters writers)
            throws IOException, InterruptedException {
        BenchCluster cluster = writers.cluster();
        writers.start();
        writers.awaitMore(WRITES_PER_PHASE);
        LockSupport.parkNanos(STEADY_NANOS);
        int leader = cluster.leader();
        writers.pauses().takeLongestMillis();
        long startNanos = System.nanoTime();
        cluster.kill(leader);
        Polling.until(cluster.product.label + " elected no leader", cluster::findLeader);
        double elected = (System.nanoTime() - startNanos) / 1e6;
        writers.awaitMore(WRITES_PER_PHASE);
        double killed = writers.pauses().takeLongestMillis();
        cluster.restartAndAwait(leader);
        writers.reconnect();
        writers.awaitMore(WRITES_PER_PHASE);
        double rejoined = writers.pauses().takeLongestMillis();
        writers.stop();
        BenchOutput.progress(
                "%s: pause %.0f ms, new leader after %.0f ms, pause on rejoin %.0f ms"
                        .formatted(cluster.product.label, killed, elected, rejoined));
        return killed;
    }
}
