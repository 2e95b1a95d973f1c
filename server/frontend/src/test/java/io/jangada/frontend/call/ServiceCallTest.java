package io.jangada.frontend.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.frontend.http.HttpServer;
import io.jangada.testing.frontend.TestHttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The order of a call's checks, observers and service, over a real connection. */
final class ServiceCallTest {
    private static final RangeRequest RANGE = RangeRequest.newBuilder().setLimit(7).build();

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<Runnable> cleanUp = new ArrayList<>();

    private final CallObserver observer =
            new CallObserver() {
                @Override
                public void onRequest(Object request) {
                    events.add("request");
                }

                @Override
                public void onResponse(Object response) {
                    events.add("response");
                }

                @Override
                public void onClosed(Status status, long elapsedNanos) {
                    events.add(status.getCode().name());
                }
            };

    /** The client's window is so small that a response takes many frames. */
    private ManagedChannel serve(ServiceMethod method, ServiceMethod.Checks checks) {
        HttpServer server = TestHttpServer.start(List.of(method.withChecks(checks)));
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(server.addresses().getFirst())
                        .flowControlWindow(100)
                        .usePlaintext()
                        .build();
        cleanUp.addAll(List.of(channel::shutdownNow, server::close));
        return channel;
    }

    @AfterEach
    void stop() {
        cleanUp.forEach(Runnable::run);
    }

    private void assertEvents(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo(event);
        }
        assertThat(events).isEmpty();
    }

    @Test
    void responseLongerThanTheClientsWindowArrivesWhole() {
        byte[] value = new byte[100_000];
        new Random(1).nextBytes(value);
        RangeResponse response =
                RangeResponse.newBuilder()
                        .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(value)))
                        .build();
        ManagedChannel channel =
                serve(
                        ServiceMethod.of(
                                KVGrpc.getRangeMethod(),
                                (_, out) -> {
                                    out.onNext(response);
                                    out.onCompleted();
                                }),
                        ServiceCall::serve);
        for (int call = 0; call < 2; call++) {
            assertThat(KVGrpc.newBlockingStub(channel).range(RANGE)).isEqualTo(response);
        }
    }

    /** The client knows nothing of this timeout, so only the server can end the call. */
    @ParameterizedTest
    @ValueSource(strings = {"1m", "300m"})
    void unansweredCallEndsAtItsDeadline(String timeout) {
        ManagedChannel channel =
                serve(
                        ServiceMethod.of(KVGrpc.getRangeMethod(), (_, _) -> {}),
                        call -> {
                            call.headers().add(RequestHeaders.TIMEOUT, timeout);
                            call.startDeadline();
                            call.serve();
                        });
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).range(RANGE))
                .hasMessage("DEADLINE_EXCEEDED: context deadline exceeded");
    }

    @Test
    void laterCheckSeesTheRequestAndItsRefusalStartsNoService() throws Exception {
        ManagedChannel channel =
                serve(
                        ServiceMethod.of(KVGrpc.getRangeMethod(), (_, _) -> events.add("service")),
                        call ->
                                call.awaitRequest(() -> {
                                    call.observe(observer);
                                    throw Status.NOT_FOUND.asRuntimeException();
                                }));
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).range(RANGE))
                .hasMessage("NOT_FOUND");
        assertEvents("request", "NOT_FOUND");
    }

    @Test
    void abortedCallCancelsItsServiceAndDropsItsResponse() throws Exception {
        ManagedChannel channel =
                serve(
                        ServiceMethod.of(
                                KVGrpc.getRangeMethod(),
                                (_, out) -> {
                                    ServiceCall call = (ServiceCall) CallContext.current();
                                    call.setOnCancelHandler(() -> events.add("cancelled"));
                                    call.abort(Status.ABORTED);
                                    out.onNext(RangeResponse.getDefaultInstance());
                                    out.onCompleted();
                                    events.add("returned");
                                }),
                        call -> {
                            call.observe(observer);
                            call.serve();
                        });
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).range(RANGE))
                .hasMessage("ABORTED");
        assertEvents("request", "ABORTED", "returned", "cancelled");
    }

    @Test
    void heldStreamDeliversAllRequestsInOrder() throws Exception {
        ServiceMethod method =
                ServiceMethod.ofStream(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        out ->
                                new StreamObserver<>() {
                                    @Override
                                    public void onNext(LeaseKeepAliveRequest request) {
                                        events.add("lease " + request.getID());
                                    }

                                    @Override
                                    public void onError(Throwable error) {
                                        events.add("error");
                                    }

                                    @Override
                                    public void onCompleted() {
                                        events.add("end");
                                        out.onCompleted();
                                    }
                                });
        ManagedChannel channel =
                serve(method, call -> call.awaitRequest(() -> call.execute(call::serve)));
        var stream = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
        for (int id = 1; id <= 3; id++) {
            stream.write(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        }
        stream.halfClose();
        assertThat(stream.read()).isNull();
        assertEvents("lease 1", "lease 2", "lease 3", "end");
    }
}
