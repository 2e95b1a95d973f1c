package io.jangada.bench.scenario;

import io.jangada.bench.cluster.ProcessCluster;
import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.load.RetryingWriters;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.PauseTarget;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Measures the longest pause in writes when a leader hands leadership over on purpose. */
public record HandoverBench(int times, double warmUpSeconds) {
    /** A handover is worth having only if it is quicker than waiting for an election. */
    private static final int ELECTION_TIMEOUT_MILLIS = 1000;

    private static final int CLIENTS = 4;
    private static final int WRITES_PER_PHASE = 500;

    /** Returns the report. Throws if either product loses an acknowledged write. */
    public String run(Path directory) throws IOException, InterruptedException {
        List<String> flags = List.of("--election-timeout", "" + ELECTION_TIMEOUT_MILLIS);
        double[][] moved = new double[2][times];
        double[][] stopped = new double[2][times];
        BenchOutput.progress("starting three members of each product in " + directory);
        try (ProcessCluster ours = ProcessCluster.start(ServerProduct.JANGADA, directory, flags);
                ProcessCluster theirs = ProcessCluster.start(ServerProduct.ETCD, directory, flags);
                RetryingWriters ourWriters = new RetryingWriters(ours, CLIENTS);
                RetryingWriters theirWriters = new RetryingWriters(theirs, CLIENTS)) {
            List<RetryingWriters> both = List.of(ourWriters, theirWriters);
            for (RetryingWriters writers : both) {
                writers.start();
                LockSupport.parkNanos((long) (warmUpSeconds * 1e9));
                writers.stop();
            }
            for (int time = 0; time < times; time++) {
                BenchOutput.progress("round %d of %d".formatted(time + 1, times));
                for (int turn = 0; turn < 2; turn++) {
                    int product = (time + turn) % 2;
                    moved[product][time] = moveLeader(both.get(product));
                    stopped[product][time] = stopLeader(both.get(product));
                }
            }
            both.forEach(RetryingWriters::verify);
        }
        return PauseTarget.line("move-leader", moved[0], moved[1], ELECTION_TIMEOUT_MILLIS)
                + PauseTarget.line("SIGTERM", stopped[0], stopped[1], ELECTION_TIMEOUT_MILLIS);
    }

    private static double moveLeader(RetryingWriters writers) throws InterruptedException {
        return longestPauseMillis(writers, writers.cluster()::moveLeader);
    }

    private static double stopLeader(RetryingWriters writers)
            throws IOException, InterruptedException {
        ProcessCluster cluster = writers.cluster();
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
