package io.jangada.bench.load;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.report.LoadMeasurement;

import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Generates closed-loop load for Jangada and etcd alike: each client has one request in flight, and
 * clients share connections. Keys have 24 bytes, and values are random, usually 256 bytes.
 */
public final class ClosedLoopLoad {
    public static final int KEYS = 100_000;
    static final int VALUE_BYTES = 256;
    private static final int VALUES = 4096;
    private static final int PUTS_PER_TRANSACTION = 100;
    private static final int PAGE = 1000;
    private static final int CLIENTS_PER_CONNECTION = 50;
    private static final long LEASE_SECONDS = 3600;

    /** The operation that the clients perform. */
    public enum OperationKind {
        PUT("put"),
        GET("get"),

        /** Each client renews its own lease. */
        RENEW("lease"),

        /** Not a closed loop: the clients watch the puts of one writer. */
        WATCH("watch");

        public final String label;

        OperationKind(String label) {
            this.label = label;
        }
    }

    private final BenchCluster cluster;
    private final ByteString[] keys;
    private final ByteString[] values;

    /** The highest revision acknowledged for each key, which the key must have in the end. */
    private final AtomicLongArray acknowledged;

    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    public ClosedLoopLoad(BenchCluster cluster) {
        this(cluster, KEYS);
    }

    public ClosedLoopLoad(BenchCluster cluster, int keyCount) {
        this(cluster, keyCount, VALUE_BYTES);
    }

    public ClosedLoopLoad(BenchCluster cluster, int keyCount, int valueBytes) {
        this.cluster = cluster;
        this.values = new ByteString[Math.min(VALUES, keyCount)];
        this.keys = new ByteString[keyCount];
        this.acknowledged = new AtomicLongArray(keyCount);
        Random random = new Random(7);
        Arrays.setAll(keys, i -> ByteString.copyFromUtf8("key-%020d".formatted(i)));
        Arrays.setAll(values, _ -> KvRequests.randomValue(random, valueBytes));
    }

    public BenchCluster cluster() {
        return cluster;
    }

    /** Writes every key once, so that both products hold the same data however fast they are. */
    public void fill() {
        for (int first = 0; first < keys.length; first += PUTS_PER_TRANSACTION) {
            int end = Math.min(keys.length, first + PUTS_PER_TRANSACTION);
            var puts = KvRequests.puts(first, end, i -> keys[i], i -> values[i % values.length]);
            long revision = KvRequests.stub(cluster.control()).txn(puts).getHeader().getRevision();
            for (int i = first; i < end; i++) {
                acknowledged.set(i, revision);
            }
        }
    }

    /** Runs {@code clients} clients for {@code seconds}; throws if any operation fails. */
    public LoadMeasurement run(OperationKind kind, int clients, boolean leaderOnly, double seconds)
            throws InterruptedException {
        if (kind == OperationKind.WATCH) {
            return new WatchLoad(cluster).run(clients, seconds).events();
        }
        List<ManagedChannel> channels = connect(clients, leaderOnly);
        List<Long> leases = kind == OperationKind.RENEW ? grant(clients) : List.of();
        ConcurrentHistogram latencies = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);
        CountDownLatch running = new CountDownLatch(clients);
        try {
            long cpu = cluster.usage.cpuMicros();
            long start = System.nanoTime();
            Run run = new Run(start + (long) (seconds * 1e9), latencies::recordValue, running);
            for (int i = 0; i < clients; i++) {
                ManagedChannel channel = channels.get(i % channels.size());
                KVGrpc.KVStub stub = KVGrpc.newStub(channel);
                switch (kind) {
                    case PUT -> new PutLoop(stub, run).next();
                    case GET -> new GetLoop(stub, run).next();
                    case RENEW -> new KeepAliveLoop(channel, leases.get(i), run).next();
                    case WATCH ->
                            throw new IllegalArgumentException(
                                    "the watch workload is not a closed loop");
                }
            }
            if (!running.await((long) seconds + 30, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        cluster.product.label
                                + " did not complete its requests within 30 s after the run ended");
            }
            Throwable failed = failure.get();
            if (failed != null) {
                throw new IllegalStateException(
                        cluster.product.label + " failed an operation: " + failed, failed);
            }
            return LoadMeasurement.of(
                    latencies, (System.nanoTime() - start) / 1e9, cluster.usage.cpuMicros() - cpu);
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** Returns the number of connections that spread {@code clients} over {@code members}. */
    static int connectionCount(int clients, int members) {
        return Math.max(Math.min(clients, members), clients / CLIENTS_PER_CONNECTION);
    }

    /** Counts from the leader, so that both products have as many clients on their leader. */
    private List<ManagedChannel> connect(int clients, boolean leaderOnly) {
        int count = connectionCount(clients, leaderOnly ? 1 : cluster.size());
        int leader = cluster.leader();
        return IntStream.range(0, count)
                .map(i -> leaderOnly ? leader : (leader + 1 + i) % cluster.size())
                .mapToObj(cluster.channels::connectForLoad)
                .toList();
    }

    /** What the clients of one measurement share. */
    private record Run(long endNanos, LongConsumer latencies, CountDownLatch running) {}

    /** One client: each response triggers the next request until the time is up. */
    private abstract class ClientLoop<T> implements StreamObserver<T> {
        private final Run run;
        private long sentNanos;
        int key;

        private ClientLoop(Run run) {
            this.run = run;
        }

        abstract void send();

        void stop() {}

        void next() {
            long now = System.nanoTime();
            if (now >= run.endNanos || failure.get() != null) {
                stop();
                run.running.countDown();
                return;
            }
            sentNanos = now;
            key = ThreadLocalRandom.current().nextInt(keys.length);
            send();
        }

        @Override
        public void onError(Throwable failed) {
            failure.compareAndSet(null, failed);
            run.running.countDown();
        }

        @Override
        public void onCompleted() {
            run.latencies.accept(System.nanoTime() - sentNanos);
            next();
        }
    }

    private final class PutLoop extends ClientLoop<PutResponse> {
        private final KVGrpc.KVStub stub;

        private PutLoop(KVGrpc.KVStub stub, Run run) {
            super(run);
            this.stub = stub;
        }

        @Override
        void send() {
            ByteString value = values[ThreadLocalRandom.current().nextInt(values.length)];
            stub.put(PutRequest.newBuilder().setKey(keys[key]).setValue(value).build(), this);
        }

        @Override
        public void onNext(PutResponse reply) {
            acknowledged.accumulateAndGet(key, reply.getHeader().getRevision(), Math::max);
        }
    }

    private final class GetLoop extends ClientLoop<RangeResponse> {
        private final KVGrpc.KVStub stub;

        private GetLoop(KVGrpc.KVStub stub, Run run) {
            super(run);
            this.stub = stub;
        }

        @Override
        void send() {
            stub.range(RangeRequest.newBuilder().setKey(keys[key]).build(), this);
        }

        @Override
        public void onNext(RangeResponse reply) {
            long seen = reply.getKvsCount() == 0 ? 0 : reply.getKvs(0).getModRevision();
            // Nothing is written while gets are measured, so a get must see every acknowledged put.
            if (seen < acknowledged.get(key)) {
                failure.compareAndSet(null, new IllegalStateException("stale read of key " + key));
            }
        }
    }

    /** Renews one lease on a stream of its own. */
    private final class KeepAliveLoop extends ClientLoop<LeaseKeepAliveResponse> {
        private final LeaseKeepAliveRequest request;
        private final StreamObserver<LeaseKeepAliveRequest> stream;
        private volatile boolean finished;

        private KeepAliveLoop(ManagedChannel channel, long lease, Run run) {
            super(run);
            this.request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
            this.stream = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
        }

        @Override
        void send() {
            stream.onNext(request);
        }

        @Override
        void stop() {
            finished = true;
            stream.onCompleted();
        }

        @Override
        public void onNext(LeaseKeepAliveResponse reply) {
            if (reply.getTTL() <= 0) {
                failure.compareAndSet(
                        null, new IllegalStateException("a lease expired although it was renewed"));
            }
            super.onCompleted();
        }

        @Override
        public void onError(Throwable failed) {
            if (!finished) {
                super.onError(failed);
            }
        }

        @Override
        public void onCompleted() {}
    }

    private List<Long> grant(int count) {
        LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(cluster.control());
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
        return IntStream.range(0, count).mapToObj(_ -> leases.leaseGrant(request).getID()).toList();
    }

    /**
     * Compacts overwritten revisions, so that growing history distorts neither product's results.
     */
    public void compact() {
        RangeRequest read = RangeRequest.newBuilder().setKey(keys[0]).build();
        long revision = KvRequests.stub(cluster.control()).range(read).getHeader().getRevision();
        KvRequests.stub(cluster.control()).compact(KvRequests.physicalCompaction(revision));
    }

    /**
     * Reads all keys back and returns how many were acknowledged; throws if one has the wrong
     * revision.
     */
    public long verify() {
        long found = 0;
        for (int first = 0; first < keys.length; first += PAGE) {
            int end = Math.min(keys.length, first + PAGE);
            Map<ByteString, Long> seen = KvRequests.revisions(cluster, keys[first], keys[end - 1]);
            for (int i = first; i < end; i++) {
                long revision = acknowledged.get(i);
                if (revision != 0) {
                    if (seen.getOrDefault(keys[i], 0L) != revision) {
                        throw KvRequests.lostWrite(cluster, keys[i], revision, seen.get(keys[i]));
                    }
                    found++;
                }
            }
        }
        return found;
    }
}
