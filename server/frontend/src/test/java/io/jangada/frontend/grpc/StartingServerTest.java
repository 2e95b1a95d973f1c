package io.jangada.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.http.ConnectionSteering;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.HttpServer;
import io.jangada.testing.frontend.TestHttpServer;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A gRPC client sends no call to a member that is still starting. */
final class StartingServerTest {
    /** More polls than fit into the delay of a member that merely cannot serve. */
    private final AtomicInteger pollsLeft = new AtomicInteger(30);

    private final class Service implements KVGrpc.AsyncService {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
            response.onNext(RangeResponse.newBuilder().setCount(pollsLeft.get()).build());
            response.onCompleted();
        }
    }

    @Test
    void callArrivesOnlyAfterTheStart() {
        ConnectionSteering steering =
                new ConnectionSteering(() -> true, () -> pollsLeft.decrementAndGet() > 0);
        GrpcHandler handler =
                new GrpcHandler(
                        TestHttpServer.methodsOf(new Service()),
                        1024,
                        new AdmissionController(() -> false),
                        HttpExchange::reset);
        try (HttpServer server =
                TestHttpServer.start(
                        new HttpServer.Settings(10, 10, Duration.ZERO, steering), handler)) {
            ManagedChannel channel =
                    NettyChannelBuilder.forAddress(server.addresses().getFirst())
                            .usePlaintext()
                            .build();
            try {
                RangeResponse response =
                        KVGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(1, TimeUnit.MINUTES)
                                .range(RangeRequest.getDefaultInstance());
                assertThat(response.getCount()).as("polls left").isNotPositive();
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
