package io.jangada.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.runtime.ConnectionType;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.tls.pem.Authority;
import io.jangada.transport.Addresses;
import io.jangada.transport.TestTransport;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.codec.FrameReaderTest;
import io.jangada.transport.internal.codec.PeerMessages;
import io.jangada.transport.internal.handshake.HelloExchange;
import io.jangada.transport.internal.handshake.PeerDirectory;
import io.jangada.transport.internal.protocol.PeerProtocol;
import io.jangada.transport.stream.Headers;
import io.jangada.transport.stream.InboundStream;
import io.jangada.transport.stream.Status;
import io.jangada.transport.stream.StreamHandler;
import io.jangada.transport.stream.StreamListener;
import io.jangada.transport.stream.StreamMessage;
import io.jangada.transport.stream.UnaryRequest;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tests which frames of an inbound stream are delivered, including those that gRPC passes on after
 * the stream has ended.
 */
class PeerServiceTest {
    private final TestTransport b = new TestTransport(TestTransport.settings(2, 1, 1, 1));
    private final PeerDirectory peers =
            new PeerDirectory(b.settings, TestTransport.WARNINGS, System::nanoTime);
    private final HelloExchange helloExchange = new HelloExchange(b.settings, peers, b, b, null);
    private final PeerCounters counters = new PeerCounters(System::nanoTime);
    private final Queue<Runnable> handshakeTasks = new ArrayDeque<>();
    private final Map<Byte, PeerRpcHandler> requestHandlers = new HashMap<>();
    private final PeerService service = newService(helloExchange);

    private PeerService newService(HelloExchange hellos) {
        return new PeerService(
                TestTransport.LIMITS,
                hellos,
                b,
                peers,
                () -> {},
                _ -> {},
                _ -> counters,
                TestTransport.WARNINGS,
                requestHandlers::get,
                handshakeTasks::add);
    }

    private StreamListener openStream(Call call) {
        return openStream(call, ConnectionType.CONTROL);
    }

    private StreamListener openStream(Call call, ConnectionType lane) {
        return openStream(call, lane, 1000);
    }

    private StreamListener openStream(Call call, ConnectionType lane, long electionTimeoutMillis) {
        HelloExchange other = TestTransport.newHelloExchange(TestTransport.settings(1, 1, 2, 1), b);
        return service.openFrames(
                call, other.helloHeaders(TestTransport.id(2), lane, electionTimeoutMillis));
    }

    private static Bytes heartbeat(long round) throws IOException {
        return Bytes.owned(FrameReaderTest.batch(TestTransport.heartbeat(round)));
    }

    @Test
    void replacedStreamDeliversNothing() throws IOException, InterruptedException {
        Call first = new Call();
        StreamListener older = openStream(first);
        older.onMessage(heartbeat(1));
        assertThat(b.next().frame()).isEqualTo(TestTransport.heartbeat(1));
        StreamListener newer = openStream(new Call());
        assertThat(first.end).isNotNull();
        older.onMessage(heartbeat(2));
        newer.onMessage(heartbeat(3));
        assertThat(b.next().frame()).isEqualTo(TestTransport.heartbeat(3));
        assertThat(b.inbox).isEmpty();
    }

    @Test
    void deferredHellosProbeAStreamOnlyOnce(@TempDir Path directory) throws IOException {
        BootGuard guard = TestTransport.boot(b.settings, directory.resolve("b"));
        PeerService guarded =
                newService(
                        new HelloExchange(
                                b.settings, peers, b, TestTransport.guarded(b, guard), null));
        Call open = new Call();
        guarded.openFrames(open, helloOfNewBoot(directory.resolve("a")));
        assertThat(open.sentMessages).isZero();

        Headers restarted = helloOfNewBoot(directory.resolve("a"));
        guarded.openFrames(new Call(), restarted);
        guarded.openFrames(new Call(), restarted);

        assertThat(open.sentMessages).isOne();
        assertThat(open.end).isNull();
    }

    @Test
    void recordsAPartnerOnTheHandshakeLoopBeforeItsFirstEntryIsDelivered(@TempDir Path directory)
            throws IOException {
        BootGuard guard = TestTransport.boot(b.settings, directory.resolve("b"));
        guard.onAcceptedBy(TestTransport.id(1));
        Call call = new Call();
        StreamListener stream =
                newService(
                                new HelloExchange(
                                        b.settings,
                                        peers,
                                        b,
                                        TestTransport.guarded(b, guard),
                                        null))
                        .openFrames(call, helloOfNewBoot(directory.resolve("a")));
        Bytes entry = Bytes.owned(FrameReaderTest.batch(TestTransport.append(1, 1)));

        assertThat(stream.onMessage(entry)).as("reads on").isFalse();
        assertThat(guard.partners()).isEmpty();
        assertThat(b.inbox).isEmpty();

        handshakeTasks.remove().run();
        assertThat(guard.partners()).containsOnlyKeys(TestTransport.id(1));
        assertThat(call.resumes).isEqualTo(2);
        assertThat(stream.onMessage(entry)).as("reads on").isTrue();
        assertThat(b.inbox).hasSize(2);
        assertThat(handshakeTasks).isEmpty();
    }

    @Test
    void memberSeesAHelloThatWaitsForTheHandshakeLoop(@TempDir Path directory) throws IOException {
        AtomicLong now = new AtomicLong(100);
        BootGuard guard = TestTransport.boot(b.settings, directory, now::get);
        PeerService guarded =
                newService(
                        new HelloExchange(
                                b.settings, peers, b, TestTransport.guarded(b, guard), null));
        Objects.requireNonNull(guarded.handlers().get(PeerProtocol.FRAMES))
                .onOpened(new Call(), new Headers());
        now.addAndGet(5);
        assertThat(guard.backlog().waitNanos()).isEqualTo(5);

        handshakeTasks.remove().run();
        now.addAndGet(5);
        assertThat(guard.backlog().waitNanos()).isZero();
    }

    @Test
    void limitsTheCallsThatWaitForTheHandshakeLoop() {
        StreamHandler offloader =
                new HandshakeOffloader(handshakeTasks::add, 1).offload(service::openFrames);
        Call waiting = new Call();
        Call excess = new Call();
        offloader.onOpened(waiting, new Headers());
        offloader.onOpened(excess, new Headers());
        assertThat(waiting.end).isNull();
        assertThat(excess.end).extracting(Status::code).isEqualTo(Status.Code.UNAVAILABLE);

        handshakeTasks.remove().run();
        assertThat(waiting.end).extracting(Status::code).isEqualTo(Status.Code.FAILED_PRECONDITION);
        offloader.onOpened(new Call(), new Headers());
        assertThat(handshakeTasks).hasSize(1);
    }

    @Test
    void messageThatOvertakesItsHandlerWaitsForIt() throws IOException {
        Call call = new Call();
        Headers hello =
                TestTransport.newHelloExchange(TestTransport.settings(1, 1, 2, 1), b)
                        .helloHeaders(TestTransport.id(2), ConnectionType.CONTROL, 1000);
        StreamListener stream =
                new HandshakeOffloader(handshakeTasks::add, 1)
                        .offload(service::openFrames)
                        .onOpened(call, hello);
        assertThat(stream.onMessage(heartbeat(1))).isFalse();
        handshakeTasks.remove().run();
        handshakeTasks.remove().run();
        assertThat(b.inbox).hasSize(1);
        assertThat(call.resumes).isEqualTo(2);
    }

    /** Behind a proxy, a connection may carry only RPCs. */
    @Test
    void trustsAConnectionOnlyAfterItsHello() {
        StreamHandler ask = Objects.requireNonNull(service.handlers().get(PeerProtocol.ASK));
        Call stranger = new Call();
        Call member = new Call();
        ask.onOpened(stranger, new Headers());
        ask.onOpened(
                member,
                TestTransport.newHelloExchange(TestTransport.settings(1, 1, 2, 1), b)
                        .helloHeaders(TestTransport.id(2), ConnectionType.CONTROL, 1000));
        handshakeTasks.forEach(Runnable::run);
        assertThat(stranger.onRaftLoop).as("trusted").isNull();
        assertThat(member.onRaftLoop).isFalse();

        for (ConnectionType type : ConnectionType.values()) {
            Call frames = new Call();
            openStream(frames, type);
            assertThat(frames.onRaftLoop).isEqualTo(type != ConnectionType.SNAPSHOT);
        }
    }

    private static Headers helloOfMemberOne(TestTransport receiver, long electionTimeoutMillis) {
        return TestTransport.newHelloExchange(TestTransport.settings(1, 1, 2, 1), receiver)
                .helloHeaders(TestTransport.id(2), ConnectionType.CONTROL, electionTimeoutMillis);
    }

    /** Returns whether the RPC has ended without the handshake loop, and then runs that. */
    private boolean isServedInline(Call call, Headers hello, String request) {
        StreamListener listener =
                Objects.requireNonNull(service.handlers().get(PeerProtocol.ASK))
                        .onOpened(call, hello);
        listener.onMessage(PeerMessages.encodeContent(Bytes.utf8(request)));
        listener.onHalfClosed();
        boolean inline = call.end != null;
        while (!handshakeTasks.isEmpty()) {
            handshakeTasks.remove().run();
        }
        assertThat(call.end).isNotNull();
        return inline;
    }

    @Test
    void repeatedHelloOfAnRpcHoldsWhileItsControlStreamIsOpen() {
        PeerRpcHandler.Inline echo = (_, request, callback) -> callback.accept(request);
        requestHandlers.put((byte) 'i', echo);
        requestHandlers.put((byte) 's', (_, request, callback) -> callback.accept(request));
        Headers hello = helloOfMemberOne(b, 1000);
        StreamListener control = openStream(new Call());
        assertThat(isServedInline(new Call(), hello, "i")).as("the first").isFalse();
        Call repeated = new Call();
        assertThat(isServedInline(repeated, hello, "i")).isTrue();
        assertThat(repeated.end).extracting(Status::code).isEqualTo(Status.Code.OK);
        assertThat(isServedInline(new Call(), hello, "s")).as("a slow handler").isFalse();

        Headers changed = helloOfMemberOne(b, 500);
        assertThat(isServedInline(new Call(), changed, "i")).as("another hello").isFalse();
        assertThat(isServedInline(new Call(), changed, "i")).isTrue();
        control.onClosed(Status.CANCELLED, new Headers());
        assertThat(isServedInline(new Call(), changed, "i")).as("no stream").isFalse();
    }

    @Test
    void repeatedHelloOfAnRpcIsVerifiedWithAnotherCertificate() {
        Headers hello = helloOfMemberOne(b, 1000);
        openStream(new Call());
        boolean _ = isServedInline(new Call(), hello, "");
        Call other = new Call();
        other.certificate =
                Authority.create("other", Instant.now().plusSeconds(3600)).own().certificate();
        assertThat(isServedInline(new Call(), hello, "")).isTrue();
        assertThat(isServedInline(other, hello, "")).isFalse();
    }

    @Test
    void unaryMethodTakesExactlyOneRequest() {
        for (int requests = 0; requests <= 2; requests++) {
            Call call = new Call();
            StreamListener listener = UnaryRequest.read(call, call::respond);
            for (int i = 0; i < requests; i++) {
                listener.onMessage(Bytes.EMPTY);
            }
            listener.onHalfClosed();
            assertThat(call.end)
                    .extracting(Status::code)
                    .isEqualTo(requests == 1 ? Status.Code.OK : Status.Code.INTERNAL);
        }
    }

    private Headers helloOfNewBoot(Path directory) throws IOException {
        TransportSettings a = TestTransport.settings(1, 1, 2, 1);
        PeerDirectory known = new PeerDirectory(a, TestTransport.WARNINGS, System::nanoTime);
        return new HelloExchange(
                        a,
                        known,
                        b,
                        TestTransport.guarded(b, TestTransport.boot(a, directory)),
                        null)
                .helloHeaders(TestTransport.id(2), ConnectionType.CONTROL, 1000);
    }

    @Test
    void snapshotConnectionDoesNotCountTowardsConnected() {
        openStream(new Call(), ConnectionType.CONTROL);
        openStream(new Call(), ConnectionType.APPEND);
        long hello = counters.lastHelloNanos;
        assertThat(counters.activeIn).hasValue(2);
        assertThat(hello).isNotZero();
        StreamListener chunks = openStream(new Call(), ConnectionType.SNAPSHOT);
        assertThat(counters.lastHelloNanos).isEqualTo(hello);
        assertThat(counters.activeIn).hasValue(2);
        chunks.onClosed(Status.CANCELLED, new Headers());
        assertThat(counters.activeIn).hasValue(2);
    }

    @Test
    void electionTimeoutComesFromCurrentControlStream() throws IOException {
        StreamListener older = openStream(new Call());
        StreamListener newer = openStream(new Call(), ConnectionType.CONTROL, 500);
        StreamListener appends = openStream(new Call(), ConnectionType.APPEND, 700);
        older.onMessage(heartbeat(1));
        appends.onMessage(heartbeat(2));
        assertThat(counters.electionTimeoutMillis).isEqualTo(Long.MAX_VALUE);
        newer.onMessage(heartbeat(3));
        older.onMessage(heartbeat(4));
        appends.onMessage(heartbeat(5));
        assertThat(counters.electionTimeoutMillis).isEqualTo(500);
    }

    private static Bytes batch(Message message) throws IOException {
        return Bytes.owned(FrameReaderTest.batch(new Frame(1, message, List.of())));
    }

    /** A certificate proves that the CA knows its holder, not that the holder is a member. */
    @Test
    void provisionalPeerIsHeardOnlyWithoutOtherLeaderAndCannotSendRequests()
            throws IOException, InterruptedException {
        peers.updateMembers(configuration(2, 3), 5, configuration(2, 3));
        PeerDirectory later =
                new PeerDirectory(
                        TestTransport.settings(1, 1, 2, 1),
                        TestTransport.WARNINGS,
                        System::nanoTime);
        later.updateMembers(configuration(1, 2), 9, configuration(1, 2));
        HelloExchange strangerHellos =
                new HelloExchange(TestTransport.settings(1, 1, 2, 1), later, b, b, null);
        StreamListener stranger =
                service.openFrames(
                        new Call(),
                        strangerHellos.helloHeaders(
                                TestTransport.id(2), ConnectionType.CONTROL, 150));
        stranger.onMessage(heartbeat(1));
        assertThat(b.next().frame()).isEqualTo(TestTransport.heartbeat(1));
        for (Message request :
                List.of(
                        new Message.Forward(3, Sizes.of()),
                        new Message.ChangeMembers(3, 1, configuration(2, 3), configuration(1, 2)),
                        new Message.FetchSnapshot(3, 7, 3, 0),
                        new Message.ReadIndex(3, 1))) {
            stranger.onMessage(batch(request));
        }
        for (int leader : List.of(2, 3)) {
            peers.updateLeader(TestTransport.id(leader));
            stranger.onMessage(heartbeat(2));
        }
        assertThat(b.inbox).isEmpty();
        peers.updateLeader(TestTransport.id(1));
        stranger.onMessage(heartbeat(3));
        peers.updateLeader(null);
        stranger.onMessage(heartbeat(4));
        assertThat(b.next().frame()).isEqualTo(TestTransport.heartbeat(3));
        assertThat(b.next().frame()).isEqualTo(TestTransport.heartbeat(4));
    }

    private static Members configuration(int... ids) {
        Addresses addresses = Addresses.NONE;
        TreeSet<ServerId> voters = new TreeSet<>();
        for (int id : ids) {
            voters.add(TestTransport.id(id));
            addresses = addresses.with(TestTransport.id(id), List.of("http://h:" + id));
        }
        TreeSet<ServerId> none = new TreeSet<>();
        return new Members(voters, none, none, none, addresses.encode());
    }

    @Test
    void closedServiceRecordsNoHello() {
        service.close();
        openStream(new Call());
        assertThat(b.incarnations).isEmpty();
    }

    @Test
    void closedServiceDeliversNothing() throws IOException {
        StreamListener stream = openStream(new Call());
        service.close();
        stream.onMessage(heartbeat(1));
        assertThat(b.inbox).isEmpty();
    }

    private static final class Call implements InboundStream {
        private @Nullable Status end;
        private @Nullable X509Certificate certificate;
        private int sentMessages;
        private int resumes;

        /** Null until the connection is trusted. */
        private @Nullable Boolean onRaftLoop;

        @Override
        public void trust(boolean move) {
            onRaftLoop = move;
        }

        @Override
        public @Nullable X509Certificate callerCertificate() {
            return certificate;
        }

        @Override
        public @Nullable SocketAddress callerAddress() {
            return null;
        }

        @Override
        public void accept() {}

        @Override
        public void resume() {
            resumes++;
        }

        @Override
        public void send(StreamMessage message) {
            sentMessages++;
        }

        @Override
        public void close(Status status, Headers trailers) {
            end = status;
        }
    }
}
