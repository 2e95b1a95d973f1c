package io.jangada.bench.scenario;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.RetryingWriters;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Paired;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Measures the longest pause in writes when a leader hands leadership over on purpose. */
public record HandoverBench(int times, double warmUpSeconds) {
    public static final int ELECTION_TIMEOUT_MILLIS = 1000;

    private static final int CLIENTS = 4;
    private static final int WRITES_PER_PHASE = 500;

    /** The longest pauses of one round, in milliseconds. */
    public record HandoverPauses(double moved, double stopped) {}

    /** Throws if either product loses an acknowledged write. */
    public Paired<HandoverPauses> run(Path directory) throws IOException, InterruptedException {
        List<String> flags = List.of("--election-timeout", "" + ELECTION_TIMEOUT_MILLIS);

        BenchOutput.progress("starting three members of each product in " + directory);
        try (BenchCluster ours = BenchCluster.start(ServerProduct.JANGADA, directory, flags);
                BenchCluster theirs = BenchCluster.start(ServerProduct.ETCD, directory, flags);
                RetryingWriters ourWriters = new RetryingWriters(ours, CLIENTS);
                RetryingWriters theirWriters = new RetryingWriters(theirs, CLIENTS)) {
            List<RetryingWriters> both = List.of(ourWriters, theirWriters);
            for (RetryingWriters writers : both) {
                writers.start();
                LockSupport.parkNanos((long) (warmUpSeconds * 1e9));
                writers.stop();
            }
            Paired<HandoverPauses> pauses =
                    Paired.measure(
                            times,
                            ourWriters,
                            theirWriters,
                            writers ->
                                    new HandoverPauses(moveLeader(writers), stopLeader(writers)));
            both.forEach(RetryingWriters::verify);
            return pauses;
        }
    }

    private static double moveLeader(RetryingWriters writers) throws InterruptedException {
        BenchOutput.progress("handing over in " + writers.cluster().product.label);
        return longestPauseMillis(writers, writers.cluster()::moveLeader);
    }

    private static double stopLeader(RetryingWriters writers)
            throws IOException, InterruptedException {
        BenchCluster cluster = writers.cluster();
        int leader = cluster.leader();
        double pause = longestPauseMillis(writers, () -> cluster.terminate(leader));
        cluster.restartAndAwait(leader);
        writers.reconnect();
        return pause;
    }

    private static double longestPauseMillis(RetryingWriters writers, Runnable handover)
            throws InterruptedException {
        writers.start();
        writers.awaitMore(WRITES_PER_PHASE);
        writers.pauses().takeLongestMillis();
        handover.run();
        writers.awaitMore(WRITES_PER_PHASE);
        double pause = writers.pauses().takeLongestMillis();
        writers.stop();
        return pause;
    }
}
