package io.jangada.bench.load;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Polling;

import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends puts at a fixed rate, whatever becomes of them, to the connected members in turn. A put's
 * latency counts from the time at which it was due until it succeeds or fails.
 */
public final class SteadyWriter implements AutoCloseable {
    private static final int KEYS = 10_000;
    private static final long DEADLINE_SECONDS = 5;
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** What became of the puts. */
    public record SteadyMeasurement(long sent, long failed, long p99Micros) {}

    private final BenchCluster cluster;
    private final ManagedChannel channel;
    private final Thread sender;
    private final ByteString[] keys = new ByteString[KEYS];
    private final AtomicLongArray acknowledged = new AtomicLongArray(KEYS);
    private final Histogram latencies = new ConcurrentHistogram(3);
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile boolean stopped;

    /** Starts to send. */
    public SteadyWriter(BenchCluster cluster, double putsPerSecond) {
        this.cluster = cluster;
        for (int i = 0; i < KEYS; i++) {
            keys[i] = ByteString.copyFromUtf8("steady-%017d".formatted(i));
        }
        channel = cluster.channels.connectToAll();
        sender =
                Thread.ofPlatform()
                        .name("steady")
                        .daemon()
                        .start(() -> send((long) (1e9 / putsPerSecond)));
    }

    private void send(long intervalNanos) {
        Random random = new Random(7);
        KVGrpc.KVStub kv = KVGrpc.newStub(channel);
        for (long due = System.nanoTime(); !stopped; due += intervalNanos) {
            while (due > System.nanoTime()) {
                LockSupport.parkNanos(BURST_NANOS);
            }
            int key = random.nextInt(KEYS);
            ByteString value = KvRequests.randomValue(random, ClosedLoopLoad.VALUE_BYTES);
            sent.incrementAndGet();
            kv.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                    .put(
                            PutRequest.newBuilder().setKey(keys[key]).setValue(value).build(),
                            observer(key, due));
        }
    }

    private StreamObserver<PutResponse> observer(int key, long dueNanos) {
        return new StreamObserver<>() {
            @Override
            public void onNext(PutResponse response) {
                acknowledged.accumulateAndGet(key, response.getHeader().getRevision(), Math::max);
            }

            @Override
            public void onError(Throwable cause) {
                failed.incrementAndGet();
                onCompleted();
            }

            @Override
            public void onCompleted() {
                latencies.recordValue(System.nanoTime() - dueNanos);
            }
        };
    }

    /** Stops sending and waits for the puts in flight; throws if an acknowledged put is lost. */
    public SteadyMeasurement finish() throws InterruptedException {
        stopped = true;
        sender.join();
        Polling.untilTrue("not all puts have ended", () -> latencies.getTotalCount() == sent.get());
        Map<ByteString, Long> stored = KvRequests.revisions(cluster, keys[0], keys[KEYS - 1]);
        for (int i = 0; i < KEYS; i++) {
            // A put that failed may have been applied, so a later revision is no fault.
            if (stored.getOrDefault(keys[i], 0L) < acknowledged.get(i)) {
                throw KvRequests.lostWrite(
                        cluster, keys[i], acknowledged.get(i), stored.get(keys[i]));
            }
        }
        return new SteadyMeasurement(
                sent.get(), failed.get(), latencies.getValueAtPercentile(99) / 1000);
    }

    @Override
    public void close() {
        stopped = true;
        channel.shutdownNow();
    }
}
