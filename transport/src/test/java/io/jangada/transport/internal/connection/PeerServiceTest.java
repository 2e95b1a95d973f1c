package io.jangada.transport.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.node.Frame;
import io.jangada.node.boot.BootGuard;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.transport.Addresses;
import io.jangada.transport.TestTransport;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.codec.ConnectionType;
import io.jangada.transport.internal.codec.FrameBatch;
import io.jangada.transport.internal.codec.FrameReaderTest;
import io.jangada.transport.internal.codec.PeerProtocol;
import io.jangada.transport.internal.handshake.HelloExchange;
import io.jangada.transport.internal.handshake.PeerDirectory;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;

/**
 * Tests which frames of an inbound stream are delivered, including those that gRPC passes on after
 * the stream has ended.
 */
class PeerServiceTest {
    private final TestTransport b = new TestTransport(TestTransport.settings(2, 1, 1, 1));
    private final PeerDirectory peers =
            new PeerDirectory(b.settings, TestTransport.WARNINGS, System::nanoTime);
    private final HelloExchange helloExchange = new HelloExchange(b.settings, peers, b, null);
    private final PeerCounters counters = new PeerCounters(System::nanoTime, _ -> {});
    private final Queue<Runnable> handshakeTasks = new ArrayDeque<>();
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
                (_, _, callback) -> callback.accept(null),
                handshakeTasks::add);
    }

    private ServerCall.Listener<FrameBatch> openStream(Call call) {
        return openStream(call, ConnectionType.CONTROL);
    }

    private ServerCall.Listener<FrameBatch> openStream(Call call, ConnectionType lane) {
        return openStream(call, lane, 1000);
    }

    private ServerCall.Listener<FrameBatch> openStream(
            Call call, ConnectionType lane, long electionTimeoutMillis) {
        HelloExchange other = TestTransport.newHelloExchange(TestTransport.settings(1, 1, 2, 1), b);
        return service.startCall(
                call, other.helloHeaders(TestTransport.id(2), lane, electionTimeoutMillis));
    }

    private static FrameBatch heartbeat(long round) throws IOException {
        return new FrameBatch.Incoming(
                Bytes.owned(FrameReaderTest.batch(TestTransport.heartbeat(round))));
    }

    @Test
    void replacedStreamDeliversNothing() throws IOException, InterruptedException {
        Call first = new Call();
        ServerCall.Listener<FrameBatch> older = openStream(first);
        older.onMessage(heartbeat(1));
        assertThat(b.next().frame()).isEqualTo(TestTransport.heartbeat(1));
        ServerCall.Listener<FrameBatch> newer = openStream(new Call());
        assertThat(first.end).isNotNull();
        older.onMessage(heartbeat(2));
        newer.onMessage(heartbeat(3));
        assertThat(b.next().frame()).isEqualTo(TestTransport.heartbeat(3));
        assertThat(b.inbox).isEmpty();
    }

    @Test
    void deferredHellosProbeAStreamOnlyOnce(@TempDir Path directory) throws IOException {
        BootGuard guard = TestTransport.boot(b.settings, directory.resolve("b"));
        PeerService guarded = newService(new HelloExchange(b.settings, peers, b, guard));
        Call open = new Call();
        guarded.startCall(open, helloOfNewBoot(directory.resolve("a")));
        assertThat(open.sentMessages).isZero();

        Metadata restarted = helloOfNewBoot(directory.resolve("a"));
        guarded.startCall(new Call(), restarted);
        guarded.startCall(new Call(), restarted);

        assertThat(open.sentMessages).isOne();
        assertThat(open.end).isNull();
    }

    @Test
    void recordsAPartnerOnTheHandshakeLoopBeforeItsFirstEntryIsDelivered(@TempDir Path directory)
            throws IOException {
        BootGuard guard = TestTransport.boot(b.settings, directory.resolve("b"));
        guard.onAcceptedBy(TestTransport.id(1));
        ServerCall.Listener<FrameBatch> stream =
                newService(new HelloExchange(b.settings, peers, b, guard))
                        .startCall(new Call(), helloOfNewBoot(directory.resolve("a")));
        FrameBatch entry =
                new FrameBatch.Incoming(
                        Bytes.owned(FrameReaderTest.batch(TestTransport.append(1, 1))));

        stream.onMessage(entry);
        assertThat(guard.partners()).isEmpty();
        assertThat(b.inbox).isEmpty();

        handshakeTasks.remove().run();
        assertThat(guard.partners()).containsOnlyKeys(TestTransport.id(1));
        stream.onMessage(entry);
        assertThat(b.inbox).hasSize(2);
        assertThat(handshakeTasks).isEmpty();
    }

    @Test
    void limitsTheCallsThatWaitForTheHandshakeLoop() {
        HandshakeOffloader offloader = new HandshakeOffloader(handshakeTasks::add, 1);
        Call waiting = new Call();
        Call excess = new Call();
        offloader.interceptCall(waiting, new Metadata(), service);
        offloader.interceptCall(excess, new Metadata(), service);
        assertThat(waiting.end).isNull();
        assertThat(excess.end).extracting(Status::getCode).isEqualTo(Status.Code.UNAVAILABLE);

        handshakeTasks.remove().run();
        assertThat(waiting.end)
                .extracting(Status::getCode)
                .isEqualTo(Status.Code.FAILED_PRECONDITION);
        offloader.interceptCall(new Call(), new Metadata(), service);
        assertThat(handshakeTasks).hasSize(1);
    }

    private Metadata helloOfNewBoot(Path directory) throws IOException {
        TransportSettings a = TestTransport.settings(1, 1, 2, 1);
        PeerDirectory known = new PeerDirectory(a, TestTransport.WARNINGS, System::nanoTime);
        return new HelloExchange(a, known, b, TestTransport.boot(a, directory))
                .helloHeaders(TestTransport.id(2), ConnectionType.CONTROL, 1000);
    }

    @Test
    void snapshotConnectionDoesNotCountTowardsConnected() {
        openStream(new Call(), ConnectionType.CONTROL);
        openStream(new Call(), ConnectionType.APPEND);
        long hello = counters.lastHelloNanos;
        assertThat(counters.activeIn).hasValue(2);
        assertThat(hello).isNotZero();
        ServerCall.Listener<FrameBatch> chunks = openStream(new Call(), ConnectionType.SNAPSHOT);
        assertThat(counters.lastHelloNanos).isEqualTo(hello);
        assertThat(counters.activeIn).hasValue(2);
        chunks.onCancel();
        assertThat(counters.activeIn).hasValue(2);
    }

    @Test
    void electionTimeoutComesFromCurrentControlStream() throws IOException {
        ServerCall.Listener<FrameBatch> older = openStream(new Call());
        ServerCall.Listener<FrameBatch> newer = openStream(new Call(), ConnectionType.CONTROL, 500);
        ServerCall.Listener<FrameBatch> appends =
                openStream(new Call(), ConnectionType.APPEND, 700);
        older.onMessage(heartbeat(1));
        appends.onMessage(heartbeat(2));
        assertThat(counters.electionTimeoutMillis).isEqualTo(Long.MAX_VALUE);
        newer.onMessage(heartbeat(3));
        older.onMessage(heartbeat(4));
        appends.onMessage(heartbeat(5));
        assertThat(counters.electionTimeoutMillis).isEqualTo(500);
    }

    private static FrameBatch batch(Message message) throws IOException {
        return new FrameBatch.Incoming(
                Bytes.owned(FrameReaderTest.batch(new Frame(1, message, List.of()))));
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
                new HelloExchange(TestTransport.settings(1, 1, 2, 1), later, b, null);
        ServerCall.Listener<FrameBatch> stranger =
                service.startCall(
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
        assertThat(counters.refusedFrames.sum()).isEqualTo(6);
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
        ServerCall.Listener<FrameBatch> stream = openStream(new Call());
        service.close();
        stream.onMessage(heartbeat(1));
        assertThat(b.inbox).isEmpty();
    }

    private static final class Call extends ServerCall<FrameBatch, FrameBatch> {
        private @Nullable Status end;
        private int sentMessages;

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(FrameBatch message) {
            sentMessages++;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            end = status;
        }

        @Override
        public boolean isCancelled() {
            return end != null;
        }

        @Override
        public MethodDescriptor<FrameBatch, FrameBatch> getMethodDescriptor() {
            return PeerProtocol.FRAMES;
        }
    }
}
