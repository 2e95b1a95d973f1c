package io.jangada.server.grpc;

import static io.jangada.server.support.TestMember.assertRejected;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.server.admission.AdmissionController;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.http.ConnectionSteering;
import io.jangada.server.http.HttpExchange;
import io.jangada.server.http.HttpServer;
import io.jangada.server.support.TestHttpServer;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** What a grpc-java client gets from a server that rejects its calls as behind. */
final class RedirectTest {
    private final AtomicInteger calls = new AtomicInteger();
    private volatile int rejections = Integer.MAX_VALUE;
    private volatile boolean rejoining = true;

    private final class LaggingService implements KVGrpc.AsyncService {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {
            if (calls.incrementAndGet() <= rejections) {
                response.onError(EtcdError.BEHIND.exception());
            } else {
                response.onNext(PutResponse.getDefaultInstance());
                response.onCompleted();
            }
        }
    }

    private void put(@Nullable String agent) {
        ConnectionSteering steering =
                new ConnectionSteering(() -> calls.get() < rejections, () -> rejoining);
        GrpcHandler handler =
                new GrpcHandler(
                        List.of(KVGrpc.bindService(new LaggingService())),
                        1024,
                        new AdmissionController(() -> false),
                        HttpExchange::reset);
        try (HttpServer server =
                TestHttpServer.start(
                        new HttpServer.Settings(10, 10, Duration.ZERO, steering), handler)) {
            ManagedChannel channel =
                    NettyChannelBuilder.forAddress(server.addresses().getFirst())
                            .usePlaintext()
                            .userAgent(agent)
                            .build();
            try {
                PutResponse _ =
                        KVGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(1, TimeUnit.MINUTES)
                                .put(PutRequest.getDefaultInstance());
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void clientRepeatsTheCallOfARejoiningServer() {
        rejections = 1;
        put(null);
        assertThat(calls).hasValue(2);
    }

    @Test
    void retryGetsTheErrorIfTheServerStaysBehind() {
        assertRejected(() -> put(null), Status.Code.UNAVAILABLE, EtcdError.BEHIND.text());
        assertThat(calls).hasValue(2);
    }

    @Test
    void namedClientGetsTheErrorAtOnce() {
        assertRejected(() -> put("jangada"), Status.Code.UNAVAILABLE, EtcdError.BEHIND.text());
        assertThat(calls).hasValue(1);
    }

    @Test
    void serverThatIsNotRejoiningSendsTheErrorAtOnce() {
        rejoining = false;
        assertRejected(() -> put(null), Status.Code.UNAVAILABLE, EtcdError.BEHIND.text());
        assertThat(calls).hasValue(1);
    }
}
