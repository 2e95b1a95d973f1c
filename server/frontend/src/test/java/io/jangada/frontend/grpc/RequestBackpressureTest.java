package io.jangada.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.http.HttpServer;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.testing.Await;
import io.jangada.testing.frontend.TestHttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** gRPC requests on one connection, while the test holds the memory that they need. */
final class RequestBackpressureTest {
    private static final int LARGE = 1 << 20;

    private final MemoryAccount account = TestHttpServer.newAccount();
    private final HttpServer server =
            TestHttpServer.start(
                    TestHttpServer.methodsOf(new EchoSize()),
                    new AdmissionController(() -> false),
                    account);
    private final ManagedChannel channel =
            NettyChannelBuilder.forAddress("127.0.0.1", TestHttpServer.port(server))
                    .usePlaintext()
                    .build();

    private static final class EchoSize extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> out) {
            out.onNext(
                    PutResponse.newBuilder()
                            .setHeader(
                                    ResponseHeader.newBuilder()
                                            .setRevision(request.getValue().size()))
                            .build());
            out.onCompleted();
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
            out.onNext(TxnResponse.newBuilder().setSucceeded(true).build());
            out.onCompleted();
        }
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
        for (MemoryKind kind : MemoryKind.values()) {
            Await.until(() -> account.usedBytes(kind) == 0 && account.waiterCount(kind) == 0);
        }
    }

    private Reservation holdAll(MemoryKind kind) {
        Reservation all = account.newClient().newReservation(kind);
        all.forceResize(account.freeBytes(kind));
        return all;
    }

    private Future<PutResponse> put(int bytes) {
        return KVGrpc.newFutureStub(channel)
                .put(
                        PutRequest.newBuilder()
                                .setValue(ByteString.copyFrom(new byte[bytes]))
                                .build());
    }

    private static long sizeOf(Future<PutResponse> put) throws Exception {
        return put.get(60, TimeUnit.SECONDS).getHeader().getRevision();
    }

    /** Their windows add up to more than the connection's. */
    @Test
    void waitingUploadsBlockNoOtherStreamAndAreAllServed() throws Exception {
        List<Future<PutResponse>> puts;
        try (var _ = holdAll(MemoryKind.UPLOADS)) {
            puts = IntStream.range(0, 80).mapToObj(_ -> put(100_000)).toList();
            Await.until(() -> account.usedBytes(MemoryKind.BACKLOG) > 80 * 65_000);
            assertThat(sizeOf(put(20_000))).isEqualTo(20_000);
            assertThat(puts).noneMatch(Future::isDone);
        }
        for (Future<PutResponse> put : puts) {
            assertThat(sizeOf(put)).isEqualTo(100_000);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UPLOADS", "REQUESTS"})
    void cancelledRequestLeavesTheQueueAndTheNextIsServed(MemoryKind kind) throws Exception {
        Future<PutResponse> next;
        try (var _ = holdAll(kind)) {
            Future<PutResponse> cancelled = put(LARGE);
            Await.until(() -> account.waiterCount(kind) == 1);
            cancelled.cancel(true);
            Await.until(() -> account.waiterCount(kind) == 0);
            next = put(LARGE);
            Await.until(() -> account.waiterCount(kind) == 1);
        }
        assertThat(sizeOf(next)).isEqualTo(LARGE);
    }

    @ParameterizedTest
    @EnumSource(names = {"BACKLOG", "CALLS"})
    void fullQueueRefusesOnlyTheCall(MemoryKind queue) throws Exception {
        assertThat(sizeOf(put(1))).isOne(); // A connected channel keeps the order of calls.
        Await.until(() -> account.usedBytes(MemoryKind.CALLS) == 0);
        List<CallSlot> slots = TestHttpServer.takeAllSlots(account);
        try (var _ = holdAll(MemoryKind.UPLOADS);
                var _ = holdAll(queue)) {
            for (int i = 0; i < 4; i++) {
                var _ = put(LARGE); // These take the connection's share of the headroom.
            }
            assertThatThrownBy(() -> sizeOf(put(LARGE)))
                    .hasMessageEndingWith("RESOURCE_EXHAUSTED: etcdserver: too many requests");
        }
        slots.forEach(CallSlot::releaseSlot);
        assertThat(sizeOf(put(LARGE))).isEqualTo(LARGE);
    }

    @Test
    void servesVeryManyElementsWhileTheAccountHasRoom() {
        int guaranteed = Math.toIntExact(RequestCost.elementsGuaranteed(account.totalBytes()));
        assertThat(txnOfCompares(2 * guaranteed)).isTrue();
        try (var _ = holdAll(MemoryKind.STATE)) {
            assertThatThrownBy(() -> txnOfCompares(2 * guaranteed))
                    .hasMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
            assertThat(txnOfCompares(guaranteed)).isTrue();
        }
    }

    private boolean txnOfCompares(int count) {
        List<Compare> compares = Collections.nCopies(count, Compare.getDefaultInstance());
        return KVGrpc.newBlockingStub(channel)
                .txn(TxnRequest.newBuilder().addAllCompare(compares).build())
                .getSucceeded();
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    void refusesTooManyElementsBeforeParsing(String compression) {
        TxnRequest txn =
                TxnRequest.newBuilder()
                        .addAllCompare(Collections.nCopies(500_000, Compare.getDefaultInstance()))
                        .build();
        assertThatThrownBy(
                        () -> KVGrpc.newBlockingStub(channel).withCompression(compression).txn(txn))
                .hasMessage("INVALID_ARGUMENT: etcdserver: too many operations in txn request");
    }
}
