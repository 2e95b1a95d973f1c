package io.jangada.bench.load;

import io.grpc.ManagedChannel;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.bench.cluster.BenchCluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Sends one put after the other through a standby that forwards them, and times the slowest. */
public final class PauseProbe implements AutoCloseable {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(BenchCluster.READY).build();

    /** The first puts wait for each member's connection to the source, and load its classes. */
    private static final int WARM_UP_PUTS = 100;

    private final ManagedChannel standby;
    private final CompletableFuture<Double> pauseMillis;
    private volatile boolean stopped;

    /** Starts to send; throws unless the standby takes puts. */
    public PauseProbe(BenchCluster cluster) {
        standby = cluster.channels.connectToAll();
        for (int left = WARM_UP_PUTS; left > 0; left--) {
            KvRequests.stub(standby).put(PUT);
        }
        pauseMillis =
                CompletableFuture.supplyAsync(
                        this::measure, Thread.ofPlatform().name("probe").daemon()::start);
    }

    private double measure() {
        long longestNanos = 0;
        while (!stopped) {
            LockSupport.parkNanos(INTERVAL_NANOS);
            long startNanos = System.nanoTime();
            KvRequests.stub(standby).put(PUT);
            longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
        }
        return longestNanos / 1e6;
    }

    /** Returns the milliseconds that the slowest put has taken; throws if any put has failed. */
    public double finish() {
        stopped = true;
        return pauseMillis.join();
    }

    @Override
    public void close() {
        stopped = true;
        standby.shutdownNow();
    }
}
