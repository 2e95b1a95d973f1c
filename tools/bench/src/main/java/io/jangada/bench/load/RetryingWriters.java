package io.jangada.bench.load;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Polling;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Closed-loop writers that survive the death of a member. A call that fails, or gets no response
 * within at most {@value #DEADLINE_MILLIS} ms, is retried on the next member. Each writer has its
 * own connections and keys, and puts each key until it is acknowledged.
 */
public final class RetryingWriters implements AutoCloseable {
    private static final long DEADLINE_MILLIS = 250;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int PAGE = 1000;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

    private final BenchCluster cluster;
    private final List<WriterLoop> writers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final WritePauseTracker pauses = new WritePauseTracker();
    private volatile boolean stopping;

    public RetryingWriters(BenchCluster cluster, int count) {
        this.cluster = cluster;
        for (int i = 0; i < count; i++) {
            writers.add(new WriterLoop(i));
        }
    }

    public BenchCluster cluster() {
        return cluster;
    }

    public WritePauseTracker pauses() {
        return pauses;
    }

    /** One writer, used by one thread at a time. */
    private final class WriterLoop {
        private final int number;
        private final List<ManagedChannel> channels = new ArrayList<>();

        /** The revision at which each key's put was acknowledged. */
        private final List<Long> revisions = new ArrayList<>();

        private int member;

        private WriterLoop(int number) {
            this.number = number;
            this.member = number % cluster.size();
            for (int i = 0; i < cluster.size(); i++) {
                channels.add(cluster.channels.connect(i));
            }
        }

        private void run() {
            while (!stopping) {
                try {
                    revisions.add(put());
                    pauses.recordAcknowledgement(System.nanoTime());
                } catch (StatusRuntimeException failed) {
                    member = (member + 1) % channels.size();
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }

        private long put() {
            var put = PutRequest.newBuilder().setKey(key(revisions.size())).setValue(VALUE);
            return KVGrpc.newBlockingStub(channels.get(member))
                    .withDeadlineAfter(deadlineMillis(), TimeUnit.MILLISECONDS)
                    .put(put.build())
                    .getHeader()
                    .getRevision();
        }

        /** Randomised, so that the writers do not all retry at the same moments after a kill. */
        private static long deadlineMillis() {
            return ThreadLocalRandom.current().nextLong(DEADLINE_MILLIS / 2, DEADLINE_MILLIS + 1);
        }

        private ByteString key(int i) {
            return ByteString.copyFromUtf8("writer-%03d-%010d".formatted(number, i));
        }

        /**
         * A retried put may be applied twice, so a key may have a higher revision than was
         * acknowledged.
         */
        private void verify() {
            for (int first = 0; first < revisions.size(); first += PAGE) {
                int end = Math.min(first + PAGE, revisions.size());
                var seen = KvRequests.revisions(cluster, key(first), key(end - 1));
                for (int i = first; i < end; i++) {
                    long shown = seen.getOrDefault(key(i), 0L);
                    if (shown < revisions.get(i)) {
                        throw KvRequests.lostWrite(cluster, key(i), revisions.get(i), shown);
                    }
                }
            }
        }
    }

    public void start() {
        stopping = false;
        pauses.begin(System.nanoTime());
        for (WriterLoop writer : writers) {
            threads.add(Thread.ofPlatform().name("writer-" + writer.number).start(writer::run));
        }
    }

    public void stop() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
        threads.clear();
    }

    /** Waits for {@code puts} further acknowledgements. */
    public void awaitMore(int puts) {
        long enough = pauses.count() + puts;
        Polling.untilTrue(
                cluster.product.label + " acknowledged too few puts",
                () -> pauses.count() >= enough);
    }

    /** Resets the reconnect backoff of all connections, after a member has returned. */
    public void reconnect() {
        for (WriterLoop writer : writers) {
            writer.channels.forEach(ManagedChannel::resetConnectBackoff);
        }
    }

    /** Reads all keys back and returns the number of acknowledged puts; throws if one is lost. */
    public int verify() {
        writers.forEach(WriterLoop::verify);
        return writers.stream().mapToInt(writer -> writer.revisions.size()).sum();
    }

    @Override
    public void close() {
        stopping = true;
        for (WriterLoop writer : writers) {
            writer.channels.forEach(ManagedChannel::shutdownNow);
        }
    }
}
