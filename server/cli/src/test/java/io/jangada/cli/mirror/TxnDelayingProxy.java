package io.jangada.cli.mirror;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;

/**
 * A proxy that fails the first transaction as if the connection had dropped, and can deliver it
 * late.
 */
final class TxnDelayingProxy implements AutoCloseable {
    private final CompletableFuture<TxnRequest> withheld = new CompletableFuture<>();
    private final ManagedChannel backend;
    private final Server server;

    private TxnDelayingProxy(String endpoint) throws IOException {
        backend = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new KvProxy())
                        .addService(new LeaseProxy())
                        .build()
                        .start();
    }

    static TxnDelayingProxy inFrontOf(String endpoint) throws IOException {
        return new TxnDelayingProxy(endpoint);
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    /** Forwards the withheld transaction now. */
    TxnResponse deliver() {
        return KVGrpc.newBlockingStub(backend).txn(withheld.join());
    }

    @Override
    public void close() {
        server.shutdownNow();
        backend.shutdownNow();
    }

    private final class KvProxy extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            KVGrpc.newStub(backend).put(request, observer);
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
            if (withheld.complete(request)) {
                observer.onError(Status.UNAVAILABLE.asRuntimeException());
                return;
            }
            KVGrpc.newStub(backend).txn(request, observer);
        }
    }

    private final class LeaseProxy extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(
                LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
            LeaseGrpc.newStub(backend).leaseGrant(request, observer);
        }
    }
}
