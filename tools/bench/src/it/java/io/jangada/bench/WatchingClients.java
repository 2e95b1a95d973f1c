package io.jangada.bench;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.scenario.OverloadBench;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Watches 10,000 keys across all members, one watcher for each key, while one client changes the
 * keys in turn. Checks that every acknowledged change is delivered once.
 */
final class WatchingClients
        implements OverloadBench.BackgroundClients, ResumingWatchStream.Listener {
    static final int WATCHES = 10_000;

    private static final int STREAMS = 30;
    private static final long PUT_SECONDS = 5;
    private static final long PAUSE_NANOS = 20_000_000;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<ResumingWatchStream> streams = new ArrayList<>();

    private final Set<String> failures = ConcurrentHashMap.newKeySet();

    /** The revisions of the events received. */
    private final Set<Long> received = ConcurrentHashMap.newKeySet();

    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Thread writer = Thread.ofPlatform().name("changing").unstarted(this::change);
    private volatile boolean stopping;

    /** Returns once all watches are established. */
    void start(BenchCluster cluster) {
        for (int i = 0; i < cluster.size(); i++) {
            channels.add(cluster.channels.connect(i));
        }
        for (int i = 0; i < STREAMS; i++) {
            List<ByteString> keys =
                    IntStream.iterate(i, key -> key < WATCHES, key -> key + STREAMS)
                            .mapToObj(WatchingClients::key)
                            .toList();
            streams.add(new ResumingWatchStream(channels, i % channels.size(), keys, this));
        }
        streams.forEach(ResumingWatchStream::open);
        Polling.untilTrue(
                "not all watches were created",
                () -> streams.stream().allMatch(ResumingWatchStream::hasCreatedAll));
        writer.start();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("watched/" + number);
    }

    @Override
    public void onEvent(long revision) {
        if (!received.add(revision)) {
            failures.add("revision %d was delivered twice".formatted(revision));
        }
    }

    @Override
    public void onFailure(String reason) {
        failures.add(reason);
    }

    private void change() {
        for (int i = 0; !stopping; i++) {
            PutRequest request =
                    PutRequest.newBuilder()
                            .setKey(key(i % WATCHES))
                            .setValue(ByteString.copyFromUtf8("change " + i))
                            .build();
            try {
                acknowledged.add(
                        KVGrpc.newBlockingStub(channels.get(i % channels.size()))
                                .withDeadlineAfter(PUT_SECONDS, TimeUnit.SECONDS)
                                .put(request)
                                .getHeader()
                                .getRevision());
            } catch (StatusRuntimeException overloaded) {
                // The put was not acknowledged, so no event is required.
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Returns the number of acknowledged changes. */
    long changes() {
        return acknowledged.size();
    }

    /** Returns how often a member ended a stream, which then resumed on another. */
    long moves() {
        return streams.stream().mapToLong(ResumingWatchStream::moves).sum();
    }

    private boolean isAllReceived() {
        if (!failures.isEmpty()) {
            throw new IllegalStateException("some watches failed: " + failures);
        }
        return received.containsAll(acknowledged);
    }

    /** Stops the writer and waits until every acknowledged change has been delivered. */
    @Override
    public void close() {
        stopping = true;
        try {
            writer.join();
            Polling.untilTrue("not all acknowledged changes were delivered", () -> isAllReceived());
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        } finally {
            streams.forEach(ResumingWatchStream::stop);
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }
}
