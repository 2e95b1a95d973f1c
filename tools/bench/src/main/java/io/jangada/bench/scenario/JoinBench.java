package io.jangada.bench.scenario;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Learner;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.RetryingWriters;
import io.jangada.bench.load.StoreFiller;
import io.jangada.bench.report.BenchOutput;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long an empty fourth member takes to catch up and become a voter, under a light
 * load.
 */
public record JoinBench(int mebibytes) {
    private static final int CLIENTS = 2;
    private static final long BASELINE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * A real cluster has been running for a while when a member joins, so the JIT gets time to
     * finish.
     */
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final ByteString LAST = ByteString.copyFromUtf8("written last");

    /**
     * The result for one product.
     *
     * @param syncedSeconds time from process start until the new member has the last key written
     *     before
     * @param votingSeconds time from process start until it is promoted
     * @param readBytes bytes that the process read from any source, including its own files
     * @param writtenBytes bytes that it wrote to any destination. The kernel's count of disk writes
     *     is not used, because it counts a whole folio (1 MiB of a segment) for each small write.
     * @param diskBytes total size of its files
     * @param beforeMillis p99 latency of puts in the seconds before the join
     * @param duringMillis p99 latency of puts during the join
     */
    public record JoinResult(
            double syncedSeconds,
            double votingSeconds,
            long readBytes,
            long writtenBytes,
            long diskBytes,
            double beforeMillis,
            double duringMillis) {}

    public JoinResult run(ServerProduct product, Path directory)
            throws IOException, InterruptedException {
        BenchOutput.progress("starting three members of " + product.label + " in " + directory);
        try (BenchCluster cluster =
                        BenchCluster.start(product, directory, RestartBench.FREQUENT_SNAPSHOTS);
                RetryingWriters writers = new RetryingWriters(cluster, CLIENTS)) {
            BenchOutput.progress("writing " + mebibytes + " MiB");
            StoreFiller filler = new StoreFiller(cluster);
            filler.fill((long) mebibytes << 20);
            filler.pad(RestartBench.PADDING_PUTS);
            cluster.awaitSnapshots();
            // Return to the default settings: a large snapshot every few puts is not a realistic
            // load.
            cluster.restartWith(List.of());
            writers.reconnect();
            writers.start();
            Learner learner = Learner.add(cluster);
            BenchOutput.progress(
                    "warming up for " + TimeUnit.NANOSECONDS.toSeconds(WARM_UP_NANOS) + " s");
            LockSupport.parkNanos(WARM_UP_NANOS);
            writers.takeP99Millis();
            LockSupport.parkNanos(BASELINE_NANOS);
            BenchOutput.progress("starting the fourth member");
            JoinResult joined = join(cluster, learner, writers);
            writers.stop();
            BenchOutput.progress("verifying the acknowledged writes");
            BenchOutput.progress("verified " + writers.verify() + " puts");
            return joined;
        }
    }

    private static JoinResult join(BenchCluster cluster, Learner learner, RetryingWriters writers)
            throws IOException {
        KVGrpc.newBlockingStub(cluster.control())
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder().setKey(LAST).build());
        double before = writers.takeP99Millis();
        long startNanos = System.nanoTime();
        cluster.start(learner.index());
        cluster.awaitKey(learner.index(), LAST);
        double reads = (System.nanoTime() - startNanos) / 1e9;
        learner.promote();
        double votes = (System.nanoTime() - startNanos) / 1e9;
        double during = writers.takeP99Millis();
        cluster.awaitServing(learner.index());
        return new JoinResult(
                reads,
                votes,
                cluster.usage.ioCounter(learner.index(), "rchar"),
                cluster.usage.ioCounter(learner.index(), "wchar"),
                cluster.usage.diskBytes(learner.index()),
                before,
                during);
    }
}
