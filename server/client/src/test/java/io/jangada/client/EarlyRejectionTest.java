package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.jangada.client.ClientSessions.Preparation;
import io.jangada.client.internal.Endpoint;
import io.jangada.client.internal.retry.Endpoints;
import io.jangada.client.internal.retry.Retry;
import io.jangada.client.internal.retry.SessionWrite;
import io.jangada.client.internal.retry.SessionWrite.Step;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** etcd rejects an unknown service for the call's headers, at times before the request is sent. */
final class EarlyRejectionTest {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final class WithholdRequest implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void sendMessage(Q message) {}
            };
        }
    }

    @Test
    void rejectedCheckMeansThatTheServerHasNoSessions() throws Exception {
        Server server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .build()
                        .start();
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                        .usePlaintext()
                        .intercept(new WithholdRequest())
                        .build();
        try {
            ClientSessions sessions =
                    new ClientSessions(
                            new ClusterConnections(
                                    List.of(Endpoint.parse("127.0.0.1:" + server.getPort())),
                                    List.of(channel),
                                    new Endpoints(1, 0),
                                    null));
            SessionWrite<String> write =
                    sessions.newWrite(Retry.STANDARD, Empty.getDefaultInstance());
            CompletableFuture<Preparation> checked = new CompletableFuture<>();

            assertThat(sessions.next(write, 0, TIMEOUT_NANOS, checked))
                    .isEqualTo(Step.CHECK_ENDPOINT);

            assertThat(checked.get().status().isOk()).as("%s", checked.get()).isTrue();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
