package io.jangada.bench;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.cluster.ProcessCluster;
import io.jangada.bench.scenario.OverloadBench;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Watches 10,000 keys across all members, one watcher for each key, while one client changes the
 * keys in turn. Checks that every acknowledged change is delivered.
 */
final class WatchingClients implements OverloadBench.BackgroundClients {
    static final int WATCHES = 10_000;

    private static final int STREAMS = 30;
    private static final long PUT_SECONDS = 5;
    private static final long PAUSE_NANOS = 20_000_000;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final AtomicInteger watches = new AtomicInteger();

    /** The reasons for which streams or watchers ended prematurely. */
    private final Set<String> ended = ConcurrentHashMap.newKeySet();

    /** The revisions of the events received. */
    private final Set<Long> received = ConcurrentHashMap.newKeySet();

    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Thread writer = Thread.ofPlatform().name("changing").unstarted(this::change);
    private volatile boolean stopping;

    /** Returns once all watches are established. */
    void start(ProcessCluster cluster) {
        for (int i = 0; i < cluster.size(); i++) {
            channels.add(cluster.connect(i));
        }
        for (int i = 0; i < STREAMS; i++) {
            StreamObserver<WatchRequest> stream =
                    WatchGrpc.newStub(channels.get(i % channels.size())).watch(new Listener());
            for (int key = i; key < WATCHES; key += STREAMS) {
                stream.onNext(
                        WatchRequest.newBuilder()
                                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key(key)))
                                .build());
            }
        }
        Polling.untilTrue("not all watches were created", () -> watches.get() == WATCHES);
        writer.start();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("watched/" + number);
    }

    private final class Listener implements StreamObserver<WatchResponse> {
        @Override
        public void onNext(WatchResponse response) {
            if (response.getCanceled()) {
                ended.add("cancelled: " + response);
            } else if (response.getCreated()) {
                watches.incrementAndGet();
            }
            response.getEventsList().forEach(event -> received.add(event.getKv().getModRevision()));
        }

        @Override
        public void onError(Throwable failure) {
            ended.add(failure.toString());
        }

        @Override
        public void onCompleted() {
            ended.add("completed");
        }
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

    private boolean isAllReceived() {
        if (!ended.isEmpty()) {
            throw new IllegalStateException("some watches ended prematurely: " + ended);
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
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }
}
