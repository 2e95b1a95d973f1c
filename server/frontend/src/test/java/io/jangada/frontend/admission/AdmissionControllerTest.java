package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.CompactionResponse;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.frontend.http.HttpServer;
import io.jangada.testing.frontend.TestHttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Admission control in front of a service that responds only when the test lets it. */
class AdmissionControllerTest {
    private static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";

    private boolean writesRejected;
    private final AdmissionController admission = new AdmissionController(() -> writesRejected);
    private final BlockingQueue<Runnable> admitted = new LinkedBlockingQueue<>();
    private final List<Runnable> compactions = new ArrayList<>();
    private HttpServer server;
    private ManagedChannel channel;
    private KVGrpc.KVStub kv;

    @BeforeEach
    void start() throws InterruptedException {
        server = TestHttpServer.start(TestHttpServer.methodsOf(new DeferredKvService()), admission);
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", TestHttpServer.port(server))
                        .usePlaintext()
                        .build();
        kv = KVGrpc.newStub(channel);
        // These calls leave the connection no headroom, but do not count for the limits.
        for (int i = 0; i < 4; i++) {
            var _ =
                    this.<CompactionResponse>call(
                            out -> kv.compact(CompactionRequest.getDefaultInstance(), out));
            compactions.add(nextAdmitted());
        }
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    @Test
    void admitsReadsAndCompactionWhileWritesAreRejected() throws Exception {
        writesRejected = true;

        assertThat(put().join()).isEqualTo(TOO_MANY_REQUESTS);
        assertThat(this.<DeleteRangeResponse>call(out -> kv.deleteRange(delete(), out)).join())
                .isEqualTo(TOO_MANY_REQUESTS);
        assertThat(this.<TxnResponse>call(out -> kv.txn(txn(), out)).join())
                .isEqualTo(TOO_MANY_REQUESTS);
        assertThat(admission.rejectedCalls()).isEqualTo(3);
        CompletableFuture<String> range = range();
        CompletableFuture<String> compact =
                this.<CompactionResponse>call(
                        out -> kv.compact(CompactionRequest.getDefaultInstance(), out));
        nextAdmitted().run();
        nextAdmitted().run();
        assertThat(range.join()).isEqualTo("done");
        assertThat(compact.join()).isEqualTo("done");

        writesRejected = false;
        CompletableFuture<String> put = put();
        nextAdmitted().run();
        assertThat(put.join()).isEqualTo("done");
    }

    @Test
    void admitsAConnectionWithFewCallsWhileWritesAreRejected() throws Exception {
        compactions.forEach(Runnable::run);
        for (int i = 0; i < 2 * AdmissionController.RESERVE_CALLS; i++) {
            CompletableFuture<String> put = put(1);
            nextAdmitted().run();
            assertThat(put.join()).isEqualTo("done");
            writesRejected = true;
        }
    }

    @Test
    void limitsCallsInFlightWhileEventLoopsLag() throws Exception {
        simulateEventLoopLag();
        assertThat(admission.limit()).isEqualTo(ConcurrencyLimit.MIN);
        List<CompletableFuture<String>> waiting = new ArrayList<>();
        List<Runnable> responders = new ArrayList<>();
        for (int i = 0; i < ConcurrencyLimit.MIN; i++) {
            waiting.add(i % 2 == 0 ? put() : range());
            responders.add(nextAdmitted());
        }

        assertThat(put().join()).isEqualTo(TOO_MANY_REQUESTS);
        assertThat(range().join()).isEqualTo(TOO_MANY_REQUESTS);
        assertThat(admitted).as("rejected calls never reach the service").isEmpty();
        CompletableFuture<String> compact =
                this.<CompactionResponse>call(
                        out -> kv.compact(CompactionRequest.getDefaultInstance(), out));
        nextAdmitted().run();
        assertThat(compact.join()).isEqualTo("done");

        responders.getFirst().run();
        waiting.getFirst().join();
        awaitInFlightAtMost(ConcurrencyLimit.MIN - 1);
        CompletableFuture<String> later = put();
        nextAdmitted().run();
        assertThat(later.join()).isEqualTo("done");
        responders.subList(1, responders.size()).forEach(Runnable::run);
        waiting.forEach(each -> assertThat(each.join()).isEqualTo("done"));
    }

    @Test
    void countsAndRejectsSmallCalls() throws Exception {
        for (int i = 1; i <= 3; i++) {
            CompletableFuture<String> _ = put(1);
            nextAdmitted();
        }
        writesRejected = true;

        assertThat(put(1).join()).isEqualTo(TOO_MANY_REQUESTS);
        assertThat(admission.rejectedCalls()).isEqualTo(1);
        assertThat(admission.inFlight()).isEqualTo(3);
        channel.shutdownNow();
        awaitInFlightAtMost(0);
    }

    @Test
    void disconnectReleasesCallsInFlight() throws Exception {
        simulateEventLoopLag();
        for (int i = 0; i < ConcurrencyLimit.MIN; i++) {
            CompletableFuture<String> _ = put();
            nextAdmitted();
        }
        assertThat(put().join()).isEqualTo(TOO_MANY_REQUESTS);

        channel.shutdownNow();

        awaitInFlightAtMost(0);
    }

    @Test
    void admitsManySmallCallsDespiteLag() throws Exception {
        simulateEventLoopLag();
        for (int round = 0;
                round < 2;
                round++) { // the second round shows that ended calls are released
            List<Runnable> responders = new ArrayList<>();
            for (int i = 0; i < AdmissionController.SMALL_CALLS; i++) {
                CompletableFuture<String> _ = range();
            }
            while (responders.size() < AdmissionController.SMALL_CALLS) {
                responders.add(nextAdmitted());
            }
            assertThat(range().join()).isEqualTo(TOO_MANY_REQUESTS);
            responders.forEach(Runnable::run);
            awaitInFlightAtMost(0);
        }
    }

    /** Each request is larger than the connection's flow-control window. */
    @Test
    void discardsTheRequestsOfRejectedCalls() {
        writesRejected = true;
        for (int i = 0; i < 5; i++) {
            assertThat(put(2 << 20).join()).isEqualTo(TOO_MANY_REQUESTS);
        }
        assertThat(admission.rejectedCalls()).isEqualTo(5);
    }

    /** A lower bound on time, which a slow machine cannot break. */
    @Test
    void slowsClientThatRetriesRejectedCallsAtOnce() {
        writesRejected = true;
        assertThat(put(1).join()).isEqualTo(TOO_MANY_REQUESTS);
        long startNanos = System.nanoTime();
        for (int i = 0; i < 21; i++) {
            assertThat(put(1).join()).isEqualTo(TOO_MANY_REQUESTS);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isGreaterThan(Duration.ofMillis(800));
    }

    @Test
    void cancellingRejectedCallLeavesOtherCallsIntact() throws Exception {
        writesRejected = true;
        assertThat(put().join()).isEqualTo(TOO_MANY_REQUESTS);
        ClientCall<PutRequest, PutResponse> unfinished =
                channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT);
        unfinished.start(new ClientCall.Listener<>() {}, new Metadata());
        CompletableFuture<String> other = range();
        Runnable respond = nextAdmitted();
        assertThat(admission.rejectedCalls()).isEqualTo(2);

        unfinished.cancel("given up", null);

        assertThat(put().join()).isEqualTo(TOO_MANY_REQUESTS);
        respond.run();
        assertThat(other.join()).isEqualTo("done");
    }

    private void simulateEventLoopLag() {
        for (int i = 0; i < 20; i++) {
            admission.updateLimit(5 * ConcurrencyLimit.LAG_THRESHOLD_NANOS);
        }
    }

    private void awaitInFlightAtMost(int most) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (admission.inFlight() > most && System.nanoTime() < end) {
            LockSupport.parkNanos(5_000_000);
        }
        assertThat(admission.inFlight()).isLessThanOrEqualTo(most);
    }

    private Runnable nextAdmitted() throws InterruptedException {
        Runnable next = admitted.poll(10, TimeUnit.SECONDS);
        assertThat(next).as("an admitted call").isNotNull();
        return next;
    }

    private CompletableFuture<String> put() {
        return put(30_000);
    }

    private CompletableFuture<String> put(int bytes) {
        PutRequest put =
                PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])).build();
        return this.<PutResponse>call(out -> kv.put(put, out));
    }

    private CompletableFuture<String> range() {
        return this.<RangeResponse>call(out -> kv.range(RangeRequest.getDefaultInstance(), out));
    }

    private static DeleteRangeRequest delete() {
        return DeleteRangeRequest.getDefaultInstance();
    }

    private static TxnRequest txn() {
        return TxnRequest.getDefaultInstance();
    }

    /** Completes with "done", or with the text of the rejection. */
    private <T> CompletableFuture<String> call(Consumer<StreamObserver<T>> call) {
        CompletableFuture<String> result = new CompletableFuture<>();
        call.accept(
                new StreamObserver<>() {
                    @Override
                    public void onNext(T response) {}

                    @Override
                    public void onError(Throwable error) {
                        Status status = Status.fromThrowable(error);
                        boolean busy = status.getCode() == Status.Code.RESOURCE_EXHAUSTED;
                        result.complete(
                                busy ? String.valueOf(status.getDescription()) : error.toString());
                    }

                    @Override
                    public void onCompleted() {
                        result.complete("done");
                    }
                });
        return result.orTimeout(20, TimeUnit.SECONDS);
    }

    private final class DeferredKvService extends KVGrpc.KVImplBase {
        private <T> void defer(T response, StreamObserver<T> out) {
            admitted.add(() -> {
                out.onNext(response);
                out.onCompleted();
            });
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> out) {
            defer(PutResponse.getDefaultInstance(), out);
        }

        @Override
        public void deleteRange(
                DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
            defer(DeleteRangeResponse.getDefaultInstance(), out);
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
            defer(RangeResponse.getDefaultInstance(), out);
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
            defer(TxnResponse.getDefaultInstance(), out);
        }

        @Override
        public void compact(CompactionRequest request, StreamObserver<CompactionResponse> out) {
            defer(CompactionResponse.getDefaultInstance(), out);
        }
    }
}
