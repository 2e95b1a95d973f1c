package io.jangada.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.raft.ServerId;
import io.jangada.transport.Address;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.TransportSettings;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

final class UnverifiedConnectionsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final MethodDescriptor<BytesValue, BytesValue> LOOKUP = method(MethodType.UNARY);
    private static final MethodDescriptor<BytesValue, BytesValue> FRAMES =
            method(MethodType.BIDI_STREAMING);

    private final MemoryAccount memory = new MemoryAccount(16 << 20, "", System::nanoTime);
    private final NettyPeerSockets sockets = new NettyPeerSockets(new PeerEndpoints(1, memory));
    private final List<Socket> idle = new ArrayList<>();
    private Server server;
    private ManagedChannel channel;

    private static MethodDescriptor<BytesValue, BytesValue> method(MethodType type) {
        var bytes = ProtoUtils.marshaller(BytesValue.getDefaultInstance());
        return MethodDescriptor.newBuilder(bytes, bytes)
                .setType(type)
                .setFullMethodName("peer/" + type)
                .build();
    }

    private static ServerCall.Listener<BytesValue> echo(ServerCall<BytesValue, BytesValue> call) {
        call.sendHeaders(new Metadata());
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(BytesValue message) {
                call.sendMessage(message);
                call.close(Status.OK, new Metadata());
            }
        };
    }

    @BeforeEach
    void start() throws IOException {
        Address any = Address.plain(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        var settings =
                new TransportSettings(
                        new ServerId(1),
                        List.of(any),
                        new TreeMap<>(),
                        1,
                        1,
                        "a=1",
                        TransportLimits.DEFAULT);
        var service =
                ServerServiceDefinition.builder("peer")
                        .addMethod(LOOKUP, (call, _) -> echo(call))
                        .addMethod(FRAMES, (call, _) -> echo(call))
                        .build();
        server = sockets.newServer(settings, service).start();
        channel =
                NettyChannelBuilder.forAddress(server.getListenSockets().getFirst())
                        .usePlaintext()
                        .build();
    }

    @AfterEach
    void everythingIsReleased() throws Exception {
        for (Socket socket : idle) {
            socket.close();
        }
        channel.shutdownNow();
        server.shutdownNow().awaitTermination();
        assertThat(sockets.shutdown(TIMEOUT)).isTrue();
        assertThat(memory.usedBytes(MemoryKind.CONNECTIONS)).isZero();
    }

    private void send(MethodDescriptor<BytesValue, BytesValue> method, int bytes) {
        BytesValue request = BytesValue.of(ByteString.copyFrom(new byte[bytes]));
        BytesValue response =
                ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request);
        assertThat(response.getValue().size()).isEqualTo(bytes);
    }

    @Test
    void closesAConnectionThatSendsMuchWithoutAHello() {
        send(LOOKUP, 32 << 10);
        assertThatThrownBy(() -> send(LOOKUP, UnverifiedConnections.CONNECTION_BYTES_MAX / 4))
                .isInstanceOf(StatusRuntimeException.class);
    }

    @Test
    void acceptedPeerIsNeitherChargedNorLimited() {
        send(FRAMES, 3 << 20);
        assertThat(memory.usedBytes(MemoryKind.CONNECTIONS)).isZero();
    }

    @Test
    void oldestConnectionsMakeRoomForAPeer() throws IOException {
        long bytesMax = PeerEndpoints.UNVERIFIED_BYTES_MIN;
        while (idle.size() < 2 * bytesMax / UnverifiedConnections.IDLE_BYTES) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort());
            idle.add(socket);
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write("PRI ".getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream().read()).isNotNegative();
        }

        assertThat(memory.usedBytes(MemoryKind.CONNECTIONS)).isBetween(bytesMax / 2, bytesMax);
        // This read ends only if the server has closed the connection.
        assertThat(idle.getFirst().getInputStream().readAllBytes()).isNotEmpty();
        send(FRAMES, 1);
    }
}
