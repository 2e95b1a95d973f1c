package io.jangada.transport.internal.connection;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.node.Frame;
import io.jangada.node.Transport.Receiver;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.Ruling;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.transport.Answerer;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.internal.codec.ConnectionType;
import io.jangada.transport.internal.codec.FrameBatch;
import io.jangada.transport.internal.codec.FrameReader;
import io.jangada.transport.internal.codec.PeerMessages;
import io.jangada.transport.internal.codec.PeerProtocol;
import io.jangada.transport.internal.handshake.BootExchange;
import io.jangada.transport.internal.handshake.HandshakeErrors;
import io.jangada.transport.internal.handshake.HelloExchange;
import io.jangada.transport.internal.handshake.PeerDirectory;
import io.jangada.transport.internal.handshake.RateLimitedLog;
import io.jangada.transport.internal.socket.ChunkCounter;
import io.jangada.transport.internal.socket.TransportSockets;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The gRPC service that handles inbound streams and RPCs from peers.
 *
 * <p>A stream delivers frames only after its hello is accepted. A peer has one stream of each
 * connection type, and a newer stream replaces the older one.
 */
public final class PeerService implements ServerCallHandler<FrameBatch, FrameBatch> {
    /** The most calls that wait for the handshake loop. */
    private static final int WAITING_CALLS_MAX = 256;

    private final TransportLimits limits;
    private final HelloExchange helloExchange;
    private final Receiver receiver;
    private final PeerDirectory peers;
    private final Runnable onPeersChanged;
    private final Consumer<ServerId> onMemberConnected;
    private final Function<ServerId, PeerCounters> counters;
    private final RateLimitedLog warnings;
    private final Answerer requestHandler;
    private final HandshakeOffloader offloader;
    // Shared by the event loops of all connections.
    private final Map<StreamKey, InboundStream> streams = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private record StreamKey(ServerId from, ConnectionType type) {}

    /**
     * The given {@code Runnable} is run whenever a hello may have added a peer or changed its
     * addresses. The {@code Consumer} receives the sender of each verified stream.
     */
    public PeerService(
            TransportLimits limits,
            HelloExchange helloExchange,
            Receiver receiver,
            PeerDirectory peers,
            Runnable onPeersChanged,
            Consumer<ServerId> onMemberConnected,
            Function<ServerId, PeerCounters> counters,
            RateLimitedLog warnings,
            Answerer requestHandler,
            Executor handshakeLoop) {
        this.limits = limits;
        this.helloExchange = helloExchange;
        this.receiver = receiver;
        this.peers = peers;
        this.onPeersChanged = onPeersChanged;
        this.onMemberConnected = onMemberConnected;
        this.counters = counters;
        this.warnings = warnings;
        this.requestHandler = requestHandler;
        this.offloader = new HandshakeOffloader(handshakeLoop, WAITING_CALLS_MAX);
    }

    public ServerServiceDefinition definition() {
        ServerServiceDefinition methods =
                ServerServiceDefinition.builder(PeerProtocol.SERVICE)
                        .addMethod(PeerProtocol.FRAMES, this)
                        .addMethod(
                                PeerProtocol.MEMBERS,
                                ServerCalls.asyncUnaryCall(this::handleMembers))
                        .addMethod(
                                PeerProtocol.FORMER_MEMBER,
                                ServerCalls.asyncUnaryCall(this::handleFormerMember))
                        .addMethod(PeerProtocol.ASK, this::startAskCall)
                        .build();
        return ServerInterceptors.intercept(methods, offloader);
    }

    /** Returns the committed configuration to a server that wants to join. */
    private void handleMembers(Bytes request, StreamObserver<Bytes> out) {
        Members committed = peers.committed();
        if (committed == null || committed.all().isEmpty()) {
            fail(
                    out,
                    Status.UNAVAILABLE,
                    "the member does not know a configuration yet; try again");
            return;
        }
        if (!peers.handshake().isSettled()) {
            // The caller would conclude from an outdated answer that it is not a member.
            fail(out, Status.UNAVAILABLE, "its configuration may be out of date; try again");
            return;
        }
        out.onNext(helloExchange.membersReply(committed));
        out.onCompleted();
    }

    private void handleFormerMember(Bytes request, StreamObserver<Bytes> out) {
        try {
            if (helloExchange.isFormerMember(PeerMessages.FormerMemberRequest.decode(request))) {
                handleMembers(request, out);
            } else {
                out.onError(Status.NOT_FOUND.asRuntimeException());
            }
        } catch (Malformed malformed) {
            fail(out, Status.INVALID_ARGUMENT, malformed.what());
        }
    }

    private ServerCall.Listener<Bytes> startAskCall(
            ServerCall<Bytes, Bytes> call, Metadata headers) {
        if (!closed
                && helloExchange.verify(headers, peerCertificate(call))
                        instanceof HelloExchange.Accepted hello) {
            onPeersChanged.run(); // the hello may have advertised new addresses
            return ServerCalls.<Bytes, Bytes>asyncUnaryCall(
                            (request, out) -> handleAsk(hello.from(), request, out))
                    .startCall(call, headers);
        }
        call.close(
                Status.FAILED_PRECONDITION.withDescription("the caller is not a verified member"),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /** An empty request only measures the round-trip time, and gets an empty response. */
    private void handleAsk(ServerId from, Bytes question, StreamObserver<Bytes> out) {
        Bytes request;
        try {
            request = PeerMessages.decodeContent(question);
        } catch (Malformed malformed) {
            fail(out, Status.INVALID_ARGUMENT, malformed.what());
            return;
        }
        if (request.isEmpty()) {
            out.onNext(Bytes.EMPTY);
            out.onCompleted();
            return;
        }
        requestHandler.answer(
                from,
                request,
                response -> {
                    if (response == null) {
                        out.onError(Status.UNAVAILABLE.asRuntimeException());
                    } else {
                        out.onNext(PeerMessages.encodeContent(response));
                        out.onCompleted();
                    }
                });
    }

    private static void fail(StreamObserver<Bytes> out, Status status, String description) {
        out.onError(status.withDescription(description).asRuntimeException());
    }

    /** Stops delivering frames. */
    public void close() {
        closed = true;
    }

    /**
     * Ends the streams of servers that are no longer peers. Also ends provisional streams whose
     * sender's configuration has changed, so that it reconnects, is verified, and has its
     * incarnation recorded.
     */
    public void endOutdatedStreams() {
        streams.values().forEach(InboundStream::endIfOutOfDate);
    }

    @Override
    public ServerCall.Listener<FrameBatch> startCall(
            ServerCall<FrameBatch, FrameBatch> call, Metadata headers) {
        if (closed) {
            // The call has waited for the handshake loop, and ends with the server.
            return new ServerCall.Listener<>() {};
        }
        return switch (helloExchange.verify(headers, peerCertificate(call))) {
            case HelloExchange.Refused refused -> refuse(call, refused);
            case HelloExchange.Accepted accepted -> {
                onPeersChanged.run(); // the hello may have advertised new addresses
                onMemberConnected.accept(accepted.from());
                yield accept(call, accepted, null);
            }
            case HelloExchange.Provisional provisional -> {
                if (!peers.recordUnverified(
                        provisional.hello().from(),
                        provisional.urls(),
                        provisional.memberAtIndexPlusOne())) {
                    yield refuse(
                            call,
                            new HelloExchange.Refused(
                                    "the advertised peer URLs "
                                            + provisional.urls()
                                            + " are invalid, or the caller uses this member's id"));
                }
                onPeersChanged.run();
                yield accept(call, provisional.hello(), provisional);
            }
        };
    }

    private ServerCall.Listener<FrameBatch> refuse(
            ServerCall<FrameBatch, FrameBatch> call, HelloExchange.Refused refused) {
        Metadata trailers = BootExchange.trailers(refused.ruling());
        if (refused.ruling() instanceof Ruling.Deferred) {
            streams.values().stream()
                    .filter(stream -> stream.key.from().equals(refused.from()))
                    .forEach(InboundStream::probe);
        }
        if (refused.ruling() instanceof Ruling.Deferred
                || refused.ruling() instanceof Ruling.Readmitted) {
            // With this status the caller tries again soon.
            call.close(Status.UNAVAILABLE.withDescription(refused.description()), trailers);
            return new ServerCall.Listener<>() {};
        }
        if (!helloExchange.isRoutine(refused.description())) {
            warnings.warn(
                    refused.description(),
                    "refused the peer at %s: %s"
                            .formatted(
                                    address(call),
                                    HandshakeErrors.forRefuser(
                                            refused.description(), helloExchange.wording())));
        }
        helloExchange.founding().addTo(trailers);
        if (refused.removed()) {
            trailers.put(HelloExchange.REMOVED_TRAILER, "yes");
        }
        call.close(Status.FAILED_PRECONDITION.withDescription(refused.description()), trailers);
        return new ServerCall.Listener<>() {};
    }

    private ServerCall.Listener<FrameBatch> accept(
            ServerCall<FrameBatch, FrameBatch> call,
            HelloExchange.Accepted hello,
            HelloExchange.@Nullable Provisional provisional) {
        InboundStream stream = new InboundStream(call, hello, provisional);
        Runnable moveToRaftLoop = call.getAttributes().get(TransportSockets.MOVE_TO_RAFT_LOOP);
        if (moveToRaftLoop != null && provisional == null && hello.type().carriesRaftMessages()) {
            moveToRaftLoop.run();
        }
        call.sendHeaders(new Metadata());
        if (hello.type().carriesRaftMessages()) {
            stream.peerCounters.countInboundStream();
        }
        ChunkCounter chunks = call.getAttributes().get(ChunkCounter.KEY);
        if (chunks != null && hello.type() == ConnectionType.APPEND) {
            stream.peerCounters.countChunksOf(chunks);
        }
        InboundStream older = streams.put(stream.key, stream);
        if (older != null) {
            // The older stream is probably half-open, or the peer would not have reconnected.
            older.abort("a newer connection replaced this one");
        }
        if (hello.type() == ConnectionType.CONTROL && provisional == null) {
            receiver.advertised(hello.from(), hello.versions());
        }
        call.request(1);
        stream.endIfOutOfDate(); // the configuration may have changed since the hello
        return stream;
    }

    /** The caller's certificate, or null if none is required. */
    public static @Nullable X509Certificate peerCertificate(ServerCall<?, ?> call) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session == null ? null : (X509Certificate) session.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    private static String address(ServerCall<FrameBatch, FrameBatch> call) {
        return String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }

    /** One accepted stream of frames from a peer. */
    private final class InboundStream extends ServerCall.Listener<FrameBatch> {
        private final ServerCall<FrameBatch, FrameBatch> call;
        private final HelloExchange.Accepted hello;
        private final StreamKey key;

        /** Set if the sender was accepted provisionally; null for a verified member. */
        private final HelloExchange.@Nullable Provisional provisional;

        /** Null unless both members have a boot guard. */
        private final BootGuard.@Nullable Connection guarded;

        private final PeerCounters peerCounters;
        // Guarded by this. Any thread may end the stream, which must deliver nothing afterwards.
        private boolean ended;
        private boolean probed;

        InboundStream(
                ServerCall<FrameBatch, FrameBatch> call,
                HelloExchange.Accepted hello,
                HelloExchange.@Nullable Provisional provisional) {
            this.call = call;
            this.hello = hello;
            this.key = new StreamKey(hello.from(), hello.type());
            this.provisional = provisional;
            this.peerCounters = counters.apply(hello.from());
            this.guarded = helloExchange.boots().connect(hello.from(), hello.claim());
        }

        void endIfOutOfDate() {
            if (!peers.all().containsKey(hello.from())
                    || helloExchange.isKnownRemoved(hello.from())) {
                abort("the caller is no longer a member");
            } else if (isFenced()) {
                abort("the caller's member was re-admitted since its hello");
            } else if (provisional != null
                    && !provisional.configured().equals(peers.configuredAddresses(hello.from()))) {
                abort("the caller's configuration has changed; reconnect to be verified");
            }
        }

        /**
         * Sends an empty batch, to which a host that no longer has the connection responds with a
         * reset. The peer reads only one message, so a second would hide the stream's end.
         */
        synchronized void probe() {
            if (!ended && !probed) {
                probed = true;
                call.sendMessage(new FrameBatch.Outgoing(helloExchange.self(), List.of(), 0));
            }
        }

        private boolean isFenced() {
            return guarded != null && guarded.isFenced();
        }

        @Override
        public void onMessage(FrameBatch batch) {
            // The marshaller parses no other kind.
            Bytes bytes = ((FrameBatch.Incoming) batch).bytes();

            List<Frame> frames;
            try {
                frames = FrameReader.read(bytes, hello.from(), limits);
            } catch (Malformed malformed) {
                warnings.warn(
                        "closed the connection of peer %s at %s: %s"
                                .formatted(hello.from(), address(call), malformed.what()));
                end(Status.INVALID_ARGUMENT.withDescription(malformed.what()));
                return;
            }
            onFrames(frames, bytes.size());
        }

        private void onFrames(List<Frame> frames, int bytes) {
            if (provisional != null || isFenced()) {
                endIfOutOfDate(); // the sender may only now have been removed or replaced
            }
            // Read first: a peer that has not accepted this member cannot be a new partner yet.
            boolean mutual = helloExchange.boots().isAcceptedBy(hello.from());
            if (guarded != null && sharesFirstEntry(guarded, frames)) {
                // The stream requests no further message until the partner is durable.
                offloader.execute(
                        call,
                        () -> {
                            if (isOpen()) {
                                guarded.recordPartner();
                                onFrames(frames, bytes);
                            }
                        });
            } else if (deliver(frames, mutual)) {
                peerCounters.receivedBytes.add(bytes);
                peerCounters.receivedFrames.add(frames.size());
                call.request(1);
            }
        }

        private static boolean sharesFirstEntry(BootGuard.Connection guarded, List<Frame> frames) {
            for (Frame frame : frames) {
                if (guarded.isFirstSharedEntry(frame.message())) {
                    return true;
                }
            }
            return false;
        }

        private synchronized boolean isOpen() {
            return !ended && !closed;
        }

        private synchronized boolean deliver(List<Frame> frames, boolean mutual) {
            if (!isOpen()) {
                return false;
            }
            if (hello.type() == ConnectionType.CONTROL) {
                // Not set at the hello, when an older stream could still deliver responses.
                peerCounters.electionTimeoutMillis = hello.electionTimeoutMillis();
            }
            if (!mutual) {
                peerCounters.refusedFrames.add(frames.size());
                return true;
            }
            List<Frame> admitted =
                    provisional == null
                            ? frames
                            : frames.stream().filter(this::isAdmitted).toList();
            peerCounters.refusedFrames.add(
                    frames.size() - admitted.size() + receiver.receive(hello.from(), admitted));
            return true;
        }

        /**
         * Filters the frames of a provisional peer. It may be the leader of a later configuration,
         * but its certificate does not prove that. Its frames are therefore delivered only while no
         * other known member leads, and never include the requests that a leader serves for its
         * members.
         */
        private boolean isAdmitted(Frame frame) {
            return !peers.hasLeaderOtherThan(hello.from())
                    && switch (frame.message()) {
                        case Message.Forward ignored -> false;
                        case Message.ChangeMembers ignored -> false;
                        case Message.FetchSnapshot ignored -> false;
                        case Message.ReadIndex ignored -> false;
                        default -> true;
                    };
        }

        @Override
        public void onHalfClose() {
            end(Status.OK);
        }

        @Override
        public void onCancel() {
            markEnded();
        }

        @Override
        public void onComplete() {
            markEnded();
        }

        void abort(String reason) {
            end(Status.ABORTED.withDescription(reason));
        }

        void end(Status status) {
            if (markEnded()) {
                call.close(status, new Metadata());
            }
        }

        private boolean markEnded() {
            synchronized (this) {
                if (ended) {
                    return false;
                }
                ended = true;
            }
            if (hello.type().carriesRaftMessages()) {
                peerCounters.activeIn.decrementAndGet();
            }
            if (guarded != null) {
                guarded.close();
            }
            streams.remove(key, this);
            return true;
        }
    }
}
