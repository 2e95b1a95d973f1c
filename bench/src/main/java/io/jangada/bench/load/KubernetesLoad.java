package io.jangada.bench.load;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.report.LoadMeasurement;

import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Loads a cluster as Kubernetes API servers do, one for each member. Closed loops update objects of
 * 2 to 10 KiB by compare-and-swap, each API server watches every resource's prefix with previous
 * values, and one resource is listed in pages twice a second. Every swap must succeed, every list
 * must be complete and current, and every API server must receive one event for each update.
 */
public final class KubernetesLoad {
    private static final int RESOURCES = 4;
    private static final int OBJECTS_PER_RESOURCE = 1000;
    private static final int OBJECTS = RESOURCES * OBJECTS_PER_RESOURCE;
    private static final int UPDATERS = 50;
    private static final int PAGE = 500;
    private static final int OBJECTS_PER_FILL = 50;
    private static final int VALUE_BYTES_MIN = 2 << 10;
    private static final int VALUE_BYTES_MAX = 10 << 10;
    private static final long LIST_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The three kinds of operation in one run. Each has the CPU time of the whole run. */
    public record KubernetesMeasurement(
            LoadMeasurement updates, LoadMeasurement lists, LoadMeasurement events) {}

    private final BenchCluster cluster;
    private final ByteString[] keys = new ByteString[OBJECTS];
    private final ByteString[] bodies = new ByteString[OBJECTS];

    /** The revision of each object's last acknowledged write. */
    private final AtomicLongArray revisions = new AtomicLongArray(OBJECTS);

    /** Creates the objects in the cluster. */
    public KubernetesLoad(BenchCluster cluster) {
        this.cluster = cluster;
        Random random = new Random(7);
        for (int i = 0; i < OBJECTS; i++) {
            ByteString name = ByteString.copyFromUtf8("default/object-%05d".formatted(i));
            keys[i] = prefix(i / OBJECTS_PER_RESOURCE).concat(name);
            int valueBytes = random.nextInt(VALUE_BYTES_MIN, VALUE_BYTES_MAX + 1);
            bodies[i] = KvRequests.randomValue(random, valueBytes - Long.BYTES);
        }
        writeAll();
    }

    private void writeAll() {
        for (int first = 0; first < OBJECTS; first += OBJECTS_PER_FILL) {
            int end = first + OBJECTS_PER_FILL;
            var puts = KvRequests.puts(first, end, i -> keys[i], i -> value(i, System.nanoTime()));
            long revision = KvRequests.stub(cluster.control()).txn(puts).getHeader().getRevision();
            for (int i = first; i < end; i++) {
                revisions.set(i, revision);
            }
        }
    }

    /**
     * Prepares the next run after a failed one, and throws if an acknowledged update is lost. Every
     * object is written again, so that a swap that is still on its way cannot succeed later.
     */
    public void verifyAndRewrite() {
        List<KeyValue> objects =
                readAll(cluster.control(), RangeRequest.newBuilder().setKeysOnly(true));
        for (int i = 0; i < OBJECTS; i++) {
            if (objects.get(i).getModRevision() < revisions.get(i)) {
                throw new IllegalStateException(
                        "revision %d was acknowledged, but the cluster has %s"
                                .formatted(revisions.get(i), objects.get(i)));
            }
        }
        writeAll();
    }

    /** Hashes the keys, values, versions and revisions in one member's own copy of the objects. */
    public static HashCode hashObjects(BenchCluster copy, int member, long revision) {
        ManagedChannel channel = copy.channels.connect(member);
        try {
            Hasher hasher = Hashing.sha256().newHasher();
            readAll(channel, RangeRequest.newBuilder().setSerializable(true).setRevision(revision))
                    .forEach(object -> hasher.putBytes(object.toByteArray()));
            return hasher.hash();
        } finally {
            channel.shutdownNow();
        }
    }

    private static List<KeyValue> readAll(ManagedChannel channel, RangeRequest.Builder request) {
        request.setKey(prefix(0)).setRangeEnd(prefixEnd(RESOURCES - 1)).setLimit(PAGE / 2);
        List<KeyValue> objects = new ArrayList<>();
        RangeResponse page;
        do {
            page = KvRequests.stub(channel).range(request.build());
            objects.addAll(page.getKvsList());
            if (page.getMore()) {
                request.setKey(KvRequests.after(objects.getLast().getKey()));
            }
        } while (page.getMore());
        if (objects.size() != OBJECTS) {
            throw new IllegalStateException(
                    "a member has %d of %d objects".formatted(objects.size(), OBJECTS));
        }
        return objects;
    }

    public BenchCluster cluster() {
        return cluster;
    }

    private static ByteString prefix(int resource) {
        return ByteString.copyFromUtf8("/registry/resource-" + resource + "/");
    }

    private static ByteString prefixEnd(int resource) {
        return ByteString.copyFromUtf8("/registry/resource-" + resource + "0");
    }

    /** A value starts with the time at which it was sent, which gives the latency of its events. */
    private ByteString value(int object, long sentNanos) {
        return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(sentNanos).flip())
                .concat(bodies[object]);
    }

    public KubernetesMeasurement run(double seconds) {
        List<ManagedChannel> channels = new ArrayList<>();
        try {
            int leader = cluster.leader();
            for (int i = 0; i < cluster.size(); i++) {
                int member = (leader + 1 + i) % cluster.size();
                if (!cluster.isStopped(member)) {
                    channels.add(cluster.channels.connectForLoad(member));
                }
            }
            return new Run().measure(channels, seconds);
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /**
     * The state of one measurement. The calling thread lists; the event loop updates and watches.
     */
    private final class Run extends LoadRun {
        private final Histogram updates = new ConcurrentHistogram(3);
        private final Histogram lists = new Histogram(3);
        private final Histogram events = new ConcurrentHistogram(3);
        private final AtomicInteger watchesCreated = new AtomicInteger();
        private final AtomicInteger updatersRunning = new AtomicInteger(UPDATERS);

        Run() {
            super(cluster.product.label, 60);
        }

        KubernetesMeasurement measure(List<ManagedChannel> channels, double seconds) {
            channels.forEach(this::watch);
            await(
                    "not all watches were created",
                    () -> watchesCreated.get() == RESOURCES * channels.size());
            long cpu = cluster.usage.cpuMicros();
            long start = System.nanoTime();
            long end = start + (long) (seconds * 1e9);
            for (int i = 0; i < UPDATERS; i++) {
                new Updater(channels.get(i % channels.size()), i, end).next();
            }
            int listed = 0;
            for (long due = start;
                    due < end && System.nanoTime() < end;
                    due += LIST_INTERVAL_NANOS) {
                LockSupport.parkNanos(due - System.nanoTime());
                list(channels.get(listed % channels.size()), listed % RESOURCES);
                listed++;
            }
            await("not all updates got a response", () -> updatersRunning.get() == 0);
            double elapsed = (System.nanoTime() - start) / 1e9;
            await(
                    "not every update caused one event per watch",
                    () -> events.getTotalCount() == updates.getTotalCount() * channels.size());
            long cpuMicros = cluster.usage.cpuMicros() - cpu;
            return new KubernetesMeasurement(
                    LoadMeasurement.of(updates, elapsed, cpuMicros),
                    LoadMeasurement.of(lists, elapsed, cpuMicros),
                    LoadMeasurement.of(events, elapsed, cpuMicros));
        }

        private void watch(ManagedChannel channel) {
            StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(new Watcher());
            for (int resource = 0; resource < RESOURCES; resource++) {
                var create = WatchCreateRequest.newBuilder().setPrevKv(true);
                create.setKey(prefix(resource)).setRangeEnd(prefixEnd(resource));
                stream.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
            }
        }

        /** Reads all pages at the revision of the first, as a continued list does. */
        private void list(ManagedChannel channel, int resource) {
            int first = resource * OBJECTS_PER_RESOURCE;
            long[] acknowledged = new long[OBJECTS_PER_RESOURCE];
            Arrays.setAll(acknowledged, i -> revisions.get(first + i));
            long start = System.nanoTime();
            KVGrpc.KVBlockingStub kv = KvRequests.stub(channel);
            RangeRequest.Builder request =
                    RangeRequest.newBuilder()
                            .setKey(prefix(resource))
                            .setRangeEnd(prefixEnd(resource))
                            .setLimit(PAGE);
            RangeResponse page = kv.range(request.build());
            request.setRevision(page.getHeader().getRevision());
            List<KeyValue> objects = new ArrayList<>(page.getKvsList());
            while (page.getMore()) {
                request.setKey(KvRequests.after(objects.getLast().getKey()));
                page = kv.range(request.build());
                objects.addAll(page.getKvsList());
            }
            lists.recordValue(System.nanoTime() - start);
            if (objects.size() != OBJECTS_PER_RESOURCE) {
                fail("a list has %d of %d objects".formatted(objects.size(), OBJECTS_PER_RESOURCE));
                return;
            }
            for (int i = 0; i < acknowledged.length; i++) {
                if (objects.get(i).getModRevision() < acknowledged[i]) {
                    fail("a list has a stale " + keys[first + i].toStringUtf8());
                }
            }
        }

        private final class Watcher extends FailureObserver<WatchResponse> {
            @Override
            public void onNext(WatchResponse response) {
                if (response.getCanceled()) {
                    fail("a watch was cancelled: " + response.getCancelReason());
                } else if (response.getCreated()) {
                    watchesCreated.incrementAndGet();
                }
                long now = System.nanoTime();
                for (Event event : response.getEventsList()) {
                    events.recordValue(
                            now - event.getKv().getValue().asReadOnlyByteBuffer().getLong());
                }
            }
        }

        /** Updates every {@value #UPDATERS}th object, so that no two updaters conflict. */
        private final class Updater extends FailureObserver<TxnResponse> {
            private final KVGrpc.KVStub kv;
            private final int number;
            private final long end;
            private int object;
            private long sentNanos;

            Updater(ManagedChannel channel, int number, long end) {
                this.kv = KVGrpc.newStub(channel);
                this.number = number;
                this.end = end;
            }

            void next() {
                sentNanos = System.nanoTime();
                if (sentNanos >= end || hasFailed()) {
                    updatersRunning.decrementAndGet();
                    return;
                }
                object =
                        number + UPDATERS * ThreadLocalRandom.current().nextInt(OBJECTS / UPDATERS);
                TxnRequest.Builder swap = TxnRequest.newBuilder();
                swap.addCompareBuilder()
                        .setKey(keys[object])
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revisions.get(object));
                swap.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(keys[object])
                        .setValue(value(object, sentNanos));
                swap.addFailureBuilder().getRequestRangeBuilder().setKey(keys[object]);
                kv.txn(swap.build(), this);
            }

            @Override
            public void onNext(TxnResponse response) {
                if (!response.getSucceeded()) {
                    fail(keys[object].toStringUtf8() + " does not have its acknowledged revision");
                }
                revisions.set(object, response.getHeader().getRevision());
            }

            @Override
            public void onCompleted() {
                updates.recordValue(System.nanoTime() - sentNanos);
                next();
            }
        }
    }
}
