package io.jangada.bench.scenario;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.load.RetryingWriters;
import io.jangada.bench.report.BenchOutput;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the longest pause in acknowledged writes when the leader is killed, and when it rejoins.
 */
public record FailoverBench(int rounds, int clients, double warmUpSeconds, int electionMillis) {

    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int WRITES_PER_PHASE = 500;

    /**
     * The pauses of one round, in milliseconds.
     *
     * @param killed longest gap between acknowledgements from just before the kill until puts
     *     succeed again
     * @param elected time from the kill until another member reports that it is the leader
     * @param rejoined longest gap from then until the killed member has rejoined and caught up
     */
    public record FailoverPauses(double killed, double elected, double rejoined) {}

    /** All rounds of both products. */
    public record FailoverResult(
            List<FailoverPauses> ours, List<FailoverPauses> theirs, int electionMillis) {}

    /** Measures running clusters, which must have this benchmark's election timeout. */
    public FailoverResult run(BenchCluster ours, BenchCluster theirs)
            throws IOException, InterruptedException {
        try (RetryingWriters a = new RetryingWriters(ours, clients);
                RetryingWriters b = new RetryingWriters(theirs, clients)) {
            for (RetryingWriters each : List.of(a, b)) {
                BenchOutput.progress("warming up " + each.cluster().product.label);
                each.start();
                LockSupport.parkNanos((long) (warmUpSeconds * 1e9));
                each.stop();
            }
            FailoverResult result =
                    new FailoverResult(new ArrayList<>(), new ArrayList<>(), electionMillis);
            for (int round = 0; round < rounds; round++) {
                for (RetryingWriters each : round % 2 == 0 ? List.of(a, b) : List.of(b, a)) {
                    FailoverPauses seen = measure(each);
                    String product = each.cluster().product.label;
                    BenchOutput.progress(
                            "%s, kill %d: pause %.0f ms, new leader after %.0f ms, pause on rejoin %.0f ms"
                                    .formatted(
                                            product,
                                            round + 1,
                                            seen.killed(),
                                            seen.elected(),
                                            seen.rejoined()));
                    (each == a ? result.ours : result.theirs).add(seen);
                }
            }
            BenchOutput.progress("verifying the acknowledged writes");
            BenchOutput.progress(
                    "verified " + a.verify() + " puts of jangada and " + b.verify() + " of etcd");
            return result;
        }
    }

    private static FailoverPauses measure(RetryingWriters writers)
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
        double elected =
                (double) (System.nanoTime() - startNanos) / TimeUnit.MILLISECONDS.toNanos(1);
        writers.awaitMore(WRITES_PER_PHASE);
        double killed = writers.pauses().takeLongestMillis();
        cluster.restartAndAwait(leader);
        writers.reconnect();
        writers.awaitMore(WRITES_PER_PHASE);
        double rejoined = writers.pauses().takeLongestMillis();
        writers.stop();
        return new FailoverPauses(killed, elected, rejoined);
    }
}
