package io.jangada.client.testing;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeResponse;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.CampaignResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ProclaimResponse;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.client.Client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A fake lease, lock and election server that grants every request unless a failure is scripted.
 */
public final class FakeLeaseServer implements AutoCloseable {
    /** The requests received, each with its lease ID. Renewals are not recorded. */
    public final List<String> requests = new CopyOnWriteArrayList<>();

    /** The arrival times of the lock requests. */
    public final List<Long> lockNanos = new CopyOnWriteArrayList<>();

    /** The statuses with which the next revocations fail. */
    public final Queue<Status> revokeFailures = new ConcurrentLinkedQueue<>();

    /** The statuses with which the next lock or campaign requests fail. */
    public final Queue<Status> acquireFailures = new ConcurrentLinkedQueue<>();

    /** The number of upcoming lock requests that get no response. */
    public final AtomicInteger hangingLockRequests = new AtomicInteger();

    /** The statuses of the next renewals. Each response is held until its future completes. */
    public final Queue<CompletableFuture<Status>> renewals = new ConcurrentLinkedQueue<>();

    /** The time that each renewal had left until its deadline when it arrived. */
    public final List<Long> renewalTimeoutsMillis = new CopyOnWriteArrayList<>();

    /** The TTL of every lease. */
    public volatile long ttlSeconds = 3;

    private final AtomicLong lastLeaseId = new AtomicLong();
    private final Server server;

    private FakeLeaseServer() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new FakeLeaseService())
                        .addService(new FakeLockService())
                        .addService(new FakeElectionService())
                        .build()
                        .start();
    }

    public static FakeLeaseServer start() throws IOException {
        return new FakeLeaseServer();
    }

    public String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    public Client client() {
        return Client.connect(endpoint());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static <R> void respond(Status status, R response, StreamObserver<R> observer) {
        if (status.isOk()) {
            observer.onNext(response);
            observer.onCompleted();
        } else {
            observer.onError(status.asRuntimeException());
        }
    }

    private Status nextAcquireStatus() {
        Status failure = acquireFailures.poll();
        return failure == null ? Status.OK : failure;
    }

    private final class FakeLeaseService extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(
                LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
            long id = lastLeaseId.incrementAndGet();
            requests.add("grant " + id);
            respond(
                    Status.OK,
                    LeaseGrantResponse.newBuilder().setID(id).setTTL(ttlSeconds).build(),
                    observer);
        }

        @Override
        public void leaseRevoke(
                LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> observer) {
            requests.add("revoke " + request.getID());
            Status end = revokeFailures.poll();
            respond(
                    end == null ? Status.OK : end,
                    LeaseRevokeResponse.getDefaultInstance(),
                    observer);
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
                StreamObserver<LeaseKeepAliveResponse> observer) {
            return new StreamObserver<>() {
                @Override
                public void onNext(LeaseKeepAliveRequest request) {
                    Deadline deadline = Context.current().getDeadline();
                    renewalTimeoutsMillis.add(
                            deadline == null
                                    ? Long.MAX_VALUE
                                    : deadline.timeRemaining(TimeUnit.MILLISECONDS));
                    LeaseKeepAliveResponse response =
                            LeaseKeepAliveResponse.newBuilder()
                                    .setID(request.getID())
                                    .setTTL(ttlSeconds)
                                    .build();
                    CompletableFuture<Status> end = renewals.poll();
                    if (end == null) {
                        respond(Status.OK, response, observer);
                    } else {
                        var _ = end.thenAccept(status -> respond(status, response, observer));
                    }
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    private final class FakeLockService extends LockGrpc.LockImplBase {
        @Override
        public void lock(LockRequest request, StreamObserver<LockResponse> observer) {
            lockNanos.add(System.nanoTime());
            requests.add("lock " + request.getLease());
            ByteString key = ByteString.copyFromUtf8("l/" + request.getLease());
            if (hangingLockRequests.getAndDecrement() > 0) {
                return;
            }
            respond(nextAcquireStatus(), LockResponse.newBuilder().setKey(key).build(), observer);
        }
    }

    /** Every campaign wins, and every proclaim fails with "not leader". */
    private final class FakeElectionService extends ElectionGrpc.ElectionImplBase {
        @Override
        public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> observer) {
            requests.add("campaign " + request.getLease());
            respond(nextAcquireStatus(), CampaignResponse.getDefaultInstance(), observer);
        }

        @Override
        public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> observer) {
            Status failure = Status.UNKNOWN.withDescription("election: not leader");
            respond(failure, ProclaimResponse.getDefaultInstance(), observer);
        }
    }
}
