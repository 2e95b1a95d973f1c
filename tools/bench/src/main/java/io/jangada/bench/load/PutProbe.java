package io.jangada.bench.load;

import io.grpc.ManagedChannel;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.bench.cluster.BenchCluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Times one small put after another. They go to the members in turn, as any may be the slow one.
 */
public final class PutProbe implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ManagedChannel channel;
    private final CompletableFuture<Double> meanMillis;
    private volatile boolean stopped;

    /** Starts to send. */
    public PutProbe(BenchCluster cluster) {
        channel = cluster.channels.connectToAll();
        meanMillis =
                CompletableFuture.supplyAsync(
                        this::measure, Thread.ofPlatform().name("probe").daemon()::start);
    }

    private double measure() {
        PutRequest put = PutRequest.newBuilder().setKey(BenchCluster.READY).build();
        // The first put waits for a connection.
        KvRequests.stub(channel).put(put);
        long puts = 0;
        long totalNanos = 0;
        do {
            LockSupport.parkNanos(PAUSE_NANOS);
            long startNanos = System.nanoTime();
            KvRequests.stub(channel).put(put);
            totalNanos += System.nanoTime() - startNanos;
            puts++;
        } while (!stopped);
        return totalNanos / 1e6 / puts;
    }

    /** Stops sending, and returns the mean latency in milliseconds; throws if a put has failed. */
    public double finish() {
        stopped = true;
        return meanMillis.join();
    }

    @Override
    public void close() {
        stopped = true;
        channel.shutdownNow();
    }
}
