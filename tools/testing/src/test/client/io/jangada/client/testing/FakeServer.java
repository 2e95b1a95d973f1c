package io.jangada.client.testing;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.DowngradeRequest;
import io.jangada.api.etcdserverpb.DowngradeResponse;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberAddResponse;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.ResponseOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.testing.FreePorts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/**
 * A fake etcd server on loopback that handles every call with one scripted behaviour and records
 * the requests.
 */
public final class FakeServer implements AutoCloseable {

    /** How the server handles every call. */
    public sealed interface Behaviour {
        /** Responds with this revision in the header. */
        record Respond(long revision) implements Behaviour {}

        /** Fails the call with this status. */
        record Reject(Status status) implements Behaviour {}

        /** Sends a response, then fails the call. */
        record RespondThenFail() implements Behaviour {}

        /** Never responds. */
        record Hang() implements Behaviour {}
    }

    /** The number of empty results in a transaction response. */
    public volatile int emptyResults;

    /** The alarms in every Alarm response, for both listing and disarming. */
    public volatile List<AlarmMember> alarms = List.of();

    public final int port;
    public final List<PutRequest> puts = new CopyOnWriteArrayList<>();
    public final List<RangeRequest> ranges = new CopyOnWriteArrayList<>();
    public final List<DeleteRangeRequest> deletes = new CopyOnWriteArrayList<>();
    public final List<TxnRequest> txns = new CopyOnWriteArrayList<>();
    public final List<DowngradeRequest> downgrades = new CopyOnWriteArrayList<>();
    public final List<MemberListRequest> memberLists = new CopyOnWriteArrayList<>();
    public final CountDownLatch requestReceived = new CountDownLatch(1);
    public final CountDownLatch cancelled = new CountDownLatch(1);
    private final Server server;
    private final Behaviour behaviour;

    private FakeServer(int port, Behaviour behaviour) throws IOException {
        this.behaviour = behaviour;
        this.port = port;
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .addService(new FakeKvService())
                        .addService(new FakeMaintenanceService())
                        .addService(new FakeClusterService())
                        .build()
                        .start();
    }

    public static FakeServer start(Behaviour behaviour) throws IOException {
        return new FakeServer(FreePorts.free(), behaviour);
    }

    public static FakeServer startAt(int port, Behaviour behaviour) throws IOException {
        return new FakeServer(port, behaviour);
    }

    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    /** Drops every connection. */
    @Override
    public void close() {
        server.shutdownNow();
    }

    private ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    private <R> void handle(StreamObserver<R> observer, Function<ResponseHeader, R> response) {
        if (observer instanceof ServerCallStreamObserver<R> call) {
            call.setOnCancelHandler(cancelled::countDown);
        }
        requestReceived.countDown();
        switch (behaviour) {
            case Behaviour.Respond respond -> {
                observer.onNext(response.apply(header(respond.revision())));
                observer.onCompleted();
            }
            case Behaviour.Reject reject -> observer.onError(reject.status().asRuntimeException());
            case Behaviour.RespondThenFail _ -> {
                observer.onNext(response.apply(header(1)));
                observer.onError(Status.INTERNAL.asRuntimeException());
            }
            case Behaviour.Hang _ -> {}
        }
    }

    private final class FakeMaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> observer) {
            handle(
                    observer,
                    header ->
                            AlarmResponse.newBuilder()
                                    .setHeader(header)
                                    .addAllAlarms(alarms)
                                    .build());
        }

        @Override
        public void downgrade(
                DowngradeRequest request, StreamObserver<DowngradeResponse> observer) {
            downgrades.add(request);
            handle(
                    observer,
                    header ->
                            DowngradeResponse.newBuilder()
                                    .setHeader(header)
                                    .setVersion("3.6")
                                    .build());
        }
    }

    private final class FakeClusterService extends ClusterGrpc.ClusterImplBase {
        @Override
        public void memberAdd(
                MemberAddRequest request, StreamObserver<MemberAddResponse> observer) {
            Member member =
                    Member.newBuilder()
                            .setID(7)
                            .addAllPeerURLs(request.getPeerURLsList())
                            .setIsLearner(request.getIsLearner())
                            .build();
            handle(
                    observer,
                    header ->
                            MemberAddResponse.newBuilder()
                                    .setHeader(header)
                                    .setMember(member)
                                    .addMembers(member)
                                    .build());
        }

        @Override
        public void memberList(
                MemberListRequest request, StreamObserver<MemberListResponse> observer) {
            memberLists.add(request);
            handle(observer, header -> MemberListResponse.newBuilder().setHeader(header).build());
        }
    }

    private final class FakeKvService extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            puts.add(request);
            handle(observer, header -> PutResponse.newBuilder().setHeader(header).build());
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
            ranges.add(request);
            handle(observer, header -> RangeResponse.newBuilder().setHeader(header).build());
        }

        @Override
        public void deleteRange(
                DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
            deletes.add(request);
            handle(observer, header -> DeleteRangeResponse.newBuilder().setHeader(header).build());
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
            txns.add(request);
            TxnResponse.Builder response = TxnResponse.newBuilder();
            for (int i = 0; i < emptyResults; i++) {
                response.addResponses(ResponseOp.getDefaultInstance());
            }
            handle(observer, header -> response.setHeader(header).build());
        }
    }
}
