package io.jangada.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls that are cancelled while most of their response is still buffered in the member. */
final class CancelledCallTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("large");
    private static final int WINDOW = 1 << 16;

    @Test
    void keepsTheConnectionOpenWhenACallIsCancelled(@TempDir Path directory) throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            ByteString value = ByteString.copyFrom(new byte[16 * WINDOW]);
            var _ =
                    KVGrpc.newBlockingStub(member.channel())
                            .put(PutRequest.newBuilder().setKey(KEY).setValue(value).build());
            RangeRequest range = RangeRequest.newBuilder().setKey(KEY).build();
            WatchRequest watch =
                    WatchRequest.newBuilder()
                            .setCreateRequest(
                                    WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(1))
                            .build();
            ManagedChannel narrow =
                    NettyChannelBuilder.forTarget(member.channel().authority())
                            .usePlaintext()
                            .flowControlWindow(WINDOW)
                            .build();
            try {
                Set<SocketAddress> connections = new HashSet<>();
                for (int i = 0; i < 5; i++) {
                    connections.add(cancelAfterHeaders(narrow, KVGrpc.getRangeMethod(), range));
                    connections.add(cancelAfterHeaders(narrow, WatchGrpc.getWatchMethod(), watch));
                }
                assertThat(connections).hasSize(1);
            } finally {
                narrow.shutdownNow();
            }
        }
    }

    /** Cancels a call once its response has begun, and returns the connection's local address. */
    private static <Q, A> SocketAddress cancelAfterHeaders(
            ManagedChannel channel, MethodDescriptor<Q, A> method, Q request) throws Exception {
        CompletableFuture<Metadata> headersReceived = new CompletableFuture<>();
        ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        headersReceived.complete(headers);
                    }
                },
                new Metadata());
        call.sendMessage(request);
        call.halfClose();
        headersReceived.get(20, TimeUnit.SECONDS);
        call.cancel("cancelled by the test", null);
        return Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
    }
}
