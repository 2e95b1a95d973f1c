package io.jangada.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.testing.Await;
import io.jangada.transport.Address;
import io.jangada.transport.PeerSockets;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.codec.PeerProtocol;
import io.jangada.transport.internal.socket.ShadedPeerSockets;
import io.jangada.transport.internal.socket.TransportSockets;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Calls between the server's sockets and grpc-java, on which older members and the library run. */
final class PeerCallsTest {
    private static final MethodDescriptor<Bytes, Bytes> STREAM =
            PeerProtocol.ASK.toBuilder()
                    .setType(MethodType.BIDI_STREAMING)
                    .setFullMethodName(PeerProtocol.SERVICE + "/Stream")
                    .build();
    private static final Metadata.Key<byte[]> BINARY =
            Metadata.Key.of("value-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final int MESSAGE_BYTES_MAX =
            PeerProtocol.messageBytesMax(TransportLimits.DEFAULT);

    enum Ends {
        OWN_TO_OWN,
        OWN_TO_GRPC,
        GRPC_TO_OWN
    }

    private final NettyPeerSockets own =
            new NettyPeerSockets(
                    new PeerEndpoints(1, new MemoryAccount(16 << 20, "", System::nanoTime)));
    private final TransportSockets grpc = new ShadedPeerSockets();
    private final BlockingQueue<Inbound> inbound = new LinkedBlockingQueue<>();

    @SuppressWarnings("NullAway.Init")
    private Server server;

    @SuppressWarnings("NullAway.Init")
    private ManagedChannel channel;

    private static final class Inbound extends ServerCall.Listener<Bytes> {
        final ServerCall<Bytes, Bytes> call;
        final Metadata headers;
        final BlockingQueue<Bytes> messages = new LinkedBlockingQueue<>();
        final CompletableFuture<String> reader = new CompletableFuture<>();
        volatile boolean cancelled;

        Inbound(ServerCall<Bytes, Bytes> call, Metadata headers) {
            this.call = call;
            this.headers = headers;
        }

        @Override
        public void onMessage(Bytes message) {
            reader.complete(Thread.currentThread().getName());
            messages.add(message);
        }

        @Override
        public void onCancel() {
            cancelled = true;
        }
    }

    private final class Outbound extends ClientCall.Listener<Bytes> {
        final ClientCall<Bytes, Bytes> call;
        final BlockingQueue<Metadata> metadata = new LinkedBlockingQueue<>();
        final BlockingQueue<Bytes> messages = new LinkedBlockingQueue<>();
        final BlockingQueue<Status> status = new LinkedBlockingQueue<>();
        volatile boolean notifiedReady;

        Outbound(MethodDescriptor<Bytes, Bytes> method, CallOptions options, Metadata headers) {
            call = channel.newCall(method, options);
            call.start(this, headers);
            call.request(1);
        }

        Outbound(MethodDescriptor<Bytes, Bytes> method) {
            this(method, CallOptions.DEFAULT, new Metadata());
        }

        @Override
        public void onHeaders(Metadata headers) {
            metadata.add(headers);
        }

        @Override
        public void onMessage(Bytes message) {
            messages.add(message);
        }

        @Override
        public void onReady() {
            notifiedReady = true;
        }

        @Override
        public void onClose(Status result, Metadata trailers) {
            metadata.add(trailers);
            status.add(result);
        }
    }

    private void connect(Ends ends) throws IOException {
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
        ServerCallHandler<Bytes, Bytes> handler =
                (call, headers) -> {
                    Inbound started = new Inbound(call, headers);
                    inbound.add(started);
                    return started;
                };
        var service =
                ServerServiceDefinition.builder(PeerProtocol.SERVICE)
                        .addMethod(STREAM, handler)
                        .addMethod(PeerProtocol.ASK, handler)
                        .build();
        server = (ends == Ends.OWN_TO_GRPC ? grpc : own).newServer(settings, service).start();
        Address address =
                Address.plain(InetSocketAddress.createUnresolved("localhost", server.getPort()));
        channel =
                ends == Ends.GRPC_TO_OWN
                        ? grpc.newPeerChannel(settings, address, grpc.nextEventLoop())
                        : own.newPeerChannel(settings, address, own.raftLoop());
    }

    @AfterEach
    void everythingTerminates() throws InterruptedException {
        assertThat(channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(server.shutdownNow().awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(own.shutdown(Await.TIMEOUT)).isTrue();
        assertThat(grpc.shutdown(Await.TIMEOUT)).isTrue();
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(30, TimeUnit.SECONDS), "nothing arrived");
    }

    private static Bytes random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return Bytes.owned(bytes);
    }

    private Inbound accept(Outbound caller, boolean move) throws InterruptedException {
        Inbound callee = next(inbound);
        Runnable mover = callee.call.getAttributes().get(TransportSockets.MOVE_TO_RAFT_LOOP);
        if (move && mover != null) {
            mover.run();
        }
        callee.call.sendHeaders(new Metadata());
        next(caller.metadata);
        return callee;
    }

    @ParameterizedTest
    @EnumSource
    void streamsMessagesToTheRaftLoopUpToTheSizeLimit(Ends ends) throws Exception {
        connect(ends);
        Outbound caller = new Outbound(STREAM);
        Inbound callee = accept(caller, true);
        List<Bytes> messages =
                Stream.of(0, 1, 65_536, MESSAGE_BYTES_MAX, 7).map(PeerCallsTest::random).toList();
        messages.forEach(caller.call::sendMessage);

        for (Bytes message : messages) {
            assertThat(callee.messages).isEmpty();
            callee.call.request(1);
            assertThat(next(callee.messages)).isEqualTo(message);
        }
        assertThat(callee.reader.get()).startsWith(TransportSockets.RAFT_THREAD_NAME);

        callee.call.request(1);
        caller.call.sendMessage(Bytes.owned(new byte[MESSAGE_BYTES_MAX + 1]));
        assertThat(next(caller.status).isOk()).isFalse();
        assertThat(callee.messages).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void refusalKeepsItsDescriptionAndBinaryMetadata(Ends ends) throws Exception {
        connect(ends);
        Metadata hello = new Metadata();
        hello.put(BINARY, random(20_000).toArray());
        Outbound caller = new Outbound(STREAM, CallOptions.DEFAULT, hello);
        Inbound callee = next(inbound);
        assertThat(callee.headers.get(BINARY)).isEqualTo(random(20_000).toArray());

        String description = "100% não\n" + "x".repeat(5000);
        Metadata ruling = new Metadata();
        ruling.put(BINARY, random(31).toArray());
        callee.call.close(Status.FAILED_PRECONDITION.withDescription(description), ruling);

        assertThat(next(caller.status).asException())
                .hasMessage("FAILED_PRECONDITION: " + description);
        assertThat(next(caller.metadata).get(BINARY)).isEqualTo(random(31).toArray());
    }

    @ParameterizedTest
    @EnumSource
    void callsBeyondTheLimitWaitForAStream(Ends ends) throws Exception {
        connect(ends);
        List<Outbound> callers = new ArrayList<>();
        for (int i = 0; i < 3 * PeerSockets.CALLS_PER_CONNECTION_MAX; i++) {
            callers.add(new Outbound(PeerProtocol.ASK));
            callers.getLast().call.sendMessage(random(i));
            callers.getLast().call.halfClose();
        }
        for (Outbound _ : callers) {
            Inbound callee = next(inbound);
            assertThat(inbound).hasSizeLessThan(PeerSockets.CALLS_PER_CONNECTION_MAX);
            callee.call.request(1);
            callee.call.sendHeaders(new Metadata());
            callee.call.sendMessage(next(callee.messages));
            callee.call.close(Status.OK, new Metadata());
        }
        for (int i = 0; i < callers.size(); i++) {
            assertThat(next(callers.get(i).status).getCode()).isEqualTo(Status.Code.OK);
            assertThat(callers.get(i).messages).containsExactly(random(i));
        }
    }

    @ParameterizedTest
    @EnumSource
    void failedCallsLeaveTheConnectionToTheOthers(Ends ends) throws Exception {
        connect(ends);
        Outbound caller = new Outbound(STREAM);
        Inbound callee = accept(caller, true);

        Outbound cancelled = new Outbound(STREAM);
        Inbound abandoned = next(inbound);
        cancelled.call.cancel("no longer needed", null);
        assertThat(next(cancelled.status).getCode()).isEqualTo(Status.Code.CANCELLED);
        Await.until(() -> abandoned.cancelled);
        assertThatThrownBy(() ->
                        ClientCalls.blockingUnaryCall(
                                channel, PeerProtocol.MEMBERS, CallOptions.DEFAULT, Bytes.EMPTY))
                .hasMessageStartingWith("UNIMPLEMENTED");
        CallOptions hurried = CallOptions.DEFAULT.withDeadlineAfter(50, TimeUnit.MILLISECONDS);
        assertThatThrownBy(() ->
                        ClientCalls.blockingUnaryCall(
                                channel, PeerProtocol.ASK, hurried, Bytes.EMPTY))
                .hasMessageStartingWith("DEADLINE_EXCEEDED");

        callee.call.request(1);
        caller.call.sendMessage(random(3));
        assertThat(next(callee.messages)).isEqualTo(random(3));
        server.shutdownNow();
        assertThat(next(caller.status).isOk()).isFalse();
        Await.until(() -> callee.cancelled);
    }

    @Test
    void sendOnTheOwnLoopReachesThePeerWithinItsTask() throws Exception {
        connect(Ends.OWN_TO_OWN);
        Outbound caller = new Outbound(STREAM);
        Inbound callee = accept(caller, false);
        callee.call.request(1);

        Future<Bytes> received =
                own.raftLoop()
                        .submit(() -> {
                            caller.call.sendMessage(random(100));
                            return next(callee.messages);
                        });

        assertThat(received.get()).isEqualTo(random(100));
    }

    @Test
    void senderIsNotReadyUntilTheReceiverRequestsItsMessages() throws Exception {
        connect(Ends.OWN_TO_OWN);
        Outbound caller = new Outbound(STREAM);
        Inbound callee = accept(caller, true);
        own.raftLoop()
                .submit(() -> {
                    caller.notifiedReady = false;
                    caller.call.sendMessage(random(1));
                    caller.call.sendMessage(random(PeerSockets.WINDOW_BYTES + (1 << 20)));
                })
                .get();
        // Other calls pass meanwhile, and would give window updates time to arrive.
        for (int i = 0; i < 30; i++) {
            Outbound other = new Outbound(STREAM);
            next(inbound).call.close(Status.ABORTED, new Metadata());
            next(other.status);
        }
        assertThat(caller.call.isReady()).isFalse();

        callee.call.request(2);
        Await.until(() -> caller.notifiedReady && caller.call.isReady());
    }

    @Test
    void refusesACallWhenTooManyAreWaiting() throws Exception {
        connect(Ends.OWN_TO_OWN);
        for (int i = 0; i < PeerSockets.CALLS_PER_CONNECTION_MAX; i++) {
            accept(new Outbound(STREAM), false);
        }
        List<Outbound> waiting =
                Stream.generate(() -> new Outbound(STREAM))
                        .limit(PeerChannel.WAITING_CALLS_MAX)
                        .toList();

        assertThat(next(new Outbound(STREAM).status).getCode())
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        channel.shutdownNow();
        assertThat(next(waiting.getLast().status).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void connectionWithOnlyAnAcceptedRpcIsNotLimited() throws Exception {
        connect(Ends.OWN_TO_OWN);
        Outbound caller = new Outbound(PeerProtocol.ASK);
        Bytes large = random(UnverifiedConnections.CONNECTION_BYTES_MAX);
        // Another call flushes the headers, and its response follows the acceptance.
        Outbound other = new Outbound(STREAM);
        Inbound callee = next(inbound);
        callee.call.request(1);
        next(inbound).call.close(Status.ABORTED, new Metadata());
        next(other.status);

        caller.call.sendMessage(large);
        caller.call.halfClose();
        assertThat(next(callee.messages)).isEqualTo(large);
    }

    @Test
    void reportsWhyItCannotConnect() throws Exception {
        connect(Ends.OWN_TO_OWN);
        server.shutdownNow().awaitTermination();

        assertThat(next(new Outbound(STREAM).status).getCause()).isInstanceOf(IOException.class);
    }
}
