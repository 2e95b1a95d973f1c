package io.jangada.client.testing;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.testing.FreePorts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A fake watch server that handles each stream with a scripted behaviour and records the requests.
 */
public final class FakeWatchServer extends WatchGrpc.WatchImplBase implements AutoCloseable {
    /** What the server does with a stream when it receives a watch request. */
    public interface Behaviour {
        void handle(StreamObserver<WatchResponse> stream);
    }

    public static final Behaviour HANG = _ -> {};

    public final FakeAuthService auth = new FakeAuthService();
    public final BlockingQueue<WatchCreateRequest> requests = new LinkedBlockingQueue<>();
    public final CountDownLatch cancelled = new CountDownLatch(1);

    /** The statuses with which the next Leader requests fail. */
    public final Queue<Status> leaderFailures = new ConcurrentLinkedQueue<>();

    /** One per stream. The last one also handles all further streams. */
    private final BlockingQueue<Behaviour> behaviours;

    private final Server server;

    private FakeWatchServer(List<Behaviour> behaviours) throws IOException {
        this.behaviours = new LinkedBlockingQueue<>(behaviours);
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(
                                        InetAddress.getLoopbackAddress(), FreePorts.free()))
                        .addService(this)
                        .addService(auth)
                        .addService(new FakeElectionService())
                        .build()
                        .start();
    }

    /** Reports a different leader on every request. */
    private final class FakeElectionService extends ElectionGrpc.ElectionImplBase {
        private final AtomicLong revision = new AtomicLong();

        @Override
        public void leader(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
            Status failure = leaderFailures.poll();
            if (failure != null) {
                observer.onError(failure.asRuntimeException());
                return;
            }
            KeyValue kv = KeyValue.newBuilder().setModRevision(revision.incrementAndGet()).build();
            observer.onNext(LeaderResponse.newBuilder().setKv(kv).build());
            observer.onCompleted();
        }
    }

    public static FakeWatchServer start(Behaviour... behaviours) throws IOException {
        return new FakeWatchServer(List.of(behaviours));
    }

    /** Sends the responses and leaves the stream open. */
    public static Behaviour respond(WatchResponse... responses) {
        return stream -> List.of(responses).forEach(stream::onNext);
    }

    /** Sends the responses, then fails the stream as UNAVAILABLE. */
    public static Behaviour respondThenDisconnect(WatchResponse... responses) {
        return stream -> {
            respond(responses).handle(stream);
            stream.onError(Status.UNAVAILABLE.asRuntimeException());
        };
    }

    public static WatchResponse created(long revision) {
        return responseAt(revision).setCreated(true).build();
    }

    public static WatchResponse rejected(String reason) {
        return responseAt(1).setCreated(true).setCanceled(true).setCancelReason(reason).build();
    }

    public static WatchResponse compacted(long revision) {
        return responseAt(revision).setCanceled(true).setCompactRevision(revision).build();
    }

    public static WatchResponse progress(long revision) {
        return responseAt(revision).build();
    }

    public static WatchResponse change(long revision) {
        KeyValue kv = KeyValue.newBuilder().setModRevision(revision).build();
        return responseAt(revision).addEvents(Event.newBuilder().setKv(kv)).build();
    }

    private static WatchResponse.Builder responseAt(long revision) {
        WatchResponse.Builder response = WatchResponse.newBuilder();
        response.getHeaderBuilder().setRevision(revision);
        return response;
    }

    public String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> stream) {
        ((ServerCallStreamObserver<WatchResponse>) stream).setOnCancelHandler(cancelled::countDown);
        return new StreamObserver<>() {
            @Override
            public void onNext(WatchRequest request) {
                Behaviour behaviour =
                        behaviours.size() > 1 ? behaviours.remove() : behaviours.element();
                requests.add(request.getCreateRequest());
                behaviour.handle(stream);
            }

            @Override
            public void onError(Throwable error) {}

            @Override
            public void onCompleted() {}
        };
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
