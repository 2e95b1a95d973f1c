package io.jangada.bench.load;

import io.grpc.ManagedChannel;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.bench.cluster.BenchCluster;

import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Times one small put after another. They go to the members in turn, as any may be the slow one.
 */
public final class PutProbe implements AutoCloseable {
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(BenchCluster.READY).build();

    private final ManagedChannel channel;
    private final CompletableFuture<DoubleSummaryStatistics> millis;
    private volatile boolean stopped;

    /** Starts to measure after {@code warmUpPuts}, which wait for connections and load classes. */
    public PutProbe(BenchCluster cluster, int warmUpPuts, Duration pause) {
        channel = cluster.channels.connectToAll();
        for (int left = warmUpPuts; left > 0; left--) {
            KvRequests.stub(channel).put(PUT);
        }
        millis =
                CompletableFuture.supplyAsync(
                        () -> measure(pause), Thread.ofPlatform().name("probe").daemon()::start);
    }

    private DoubleSummaryStatistics measure(Duration pause) {
        DoubleSummaryStatistics measured = new DoubleSummaryStatistics();
        do {
            LockSupport.parkNanos(pause.toNanos());
            long startNanos = System.nanoTime();
            KvRequests.stub(channel).put(PUT);
            measured.accept((System.nanoTime() - startNanos) / 1e6);
        } while (!stopped);
        return measured;
    }

    /** Stops sending, and returns the latencies in milliseconds; throws if a put has failed. */
    public DoubleSummaryStatistics finish() {
        stopped = true;
        return millis.join();
    }

    @Override
    public void close() {
        stopped = true;
        channel.shutdownNow();
    }
}
