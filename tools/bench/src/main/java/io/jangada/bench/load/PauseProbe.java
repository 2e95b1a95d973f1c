package io.jangada.bench.load;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.bench.cluster.BenchCluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Puts to a source, and to its standby whenever the source refuses, until the standby accepts. */
public final class PauseProbe implements AutoCloseable {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(BenchCluster.READY).build();

    private final ManagedChannel source;
    private final ManagedChannel standby;
    private final CompletableFuture<Double> pauseMillis;
    private volatile boolean stopped;

    /** Starts to send; throws unless the source takes a put. */
    public PauseProbe(BenchCluster sourceCluster, BenchCluster standbyCluster) {
        source = sourceCluster.channels.connectToAll();
        standby = standbyCluster.channels.connectToAll();
        // The first puts wait for the connections.
        if (tryPut(standby) || !tryPut(source)) {
            close();
            throw new IllegalStateException("the source must take puts, and the standby none");
        }
        pauseMillis =
                CompletableFuture.supplyAsync(
                        this::measure, Thread.ofPlatform().name("probe").daemon()::start);
    }

    private double measure() {
        long acknowledgedNanos = System.nanoTime();
        while (!stopped) {
            if (tryPut(source)) {
                acknowledgedNanos = System.nanoTime();
            } else if (tryPut(standby)) {
                break;
            }
            LockSupport.parkNanos(INTERVAL_NANOS);
        }
        return (System.nanoTime() - acknowledgedNanos) / 1e6;
    }

    private static boolean tryPut(ManagedChannel channel) {
        try {
            KvRequests.stub(channel).put(PUT);
            return true;
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    /** Waits for the standby's first put, and returns the milliseconds since the source's last. */
    public double finish() {
        return pauseMillis.orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Override
    public void close() {
        stopped = true;
        source.shutdownNow();
        standby.shutdownNow();
    }
}
