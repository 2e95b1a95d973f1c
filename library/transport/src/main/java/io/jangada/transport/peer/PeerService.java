package io.jangada.transport.peer;

import io.jangada.node.Frame;
import io.jangada.node.Transport.Receiver;
import io.jangada.node.internal.handshake.Hello;
import io.jangada.node.internal.handshake.HelloRefusal;
import io.jangada.node.internal.handshake.InboundConnection;
import io.jangada.node.internal.handshake.RefusalMessages;
import io.jangada.node.internal.lineage.Ruling;
import io.jangada.node.internal.wire.MessageType;
import io.jangada.node.internal.wire.RefusalReason;
import io.jangada.node.runtime.ConnectionType;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.internal.codec.FrameBatch;
import io.jangada.transport.internal.codec.FrameReader;
import io.jangada.transport.internal.codec.PeerMessages;
import io.jangada.transport.internal.handshake.HelloExchange;
import io.jangada.transport.internal.handshake.HelloHeader;
import io.jangada.transport.internal.handshake.PeerDirectory;
import io.jangada.transport.internal.handshake.RateLimitedLog;
import io.jangada.transport.internal.handshake.RefusalTrailers;
import io.jangada.transport.internal.protocol.PeerProtocol;
import io.jangada.transport.stream.Headers;
import io.jangada.transport.stream.InboundStream;
import io.jangada.transport.stream.Status;
import io.jangada.transport.stream.StreamHandler;
import io.jangada.transport.stream.StreamListener;
import io.jangada.transport.stream.UnaryRequest;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Handles the inbound streams and RPCs from peers.
 *
 * <p>A stream delivers frames only after its hello is accepted. A peer has one stream of each
 * connection type, and a newer stream replaces the older one.
 */
final class PeerService {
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
    private final Function<Byte, @Nullable PeerRpcHandler> requestHandlers;
    private final HandshakeOffloader offloader;
    // Shared by the event loops of all connections.
    private final Map<StreamKey, FrameStream> streams = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private record StreamKey(ServerId from, ConnectionType type) {}

    private record VerifiedHello(HelloHeader header, @Nullable X509Certificate certificate) {}

    /**
     * The given {@code Runnable} is run whenever a hello may have added a peer or changed its
     * addresses. The {@code Consumer} receives the sender of each verified stream.
     */
    PeerService(
            TransportLimits limits,
            HelloExchange helloExchange,
            Receiver receiver,
            PeerDirectory peers,
            Runnable onPeersChanged,
            Consumer<ServerId> onMemberConnected,
            Function<ServerId, PeerCounters> counters,
            RateLimitedLog warnings,
            Function<Byte, @Nullable PeerRpcHandler> requestHandlers,
            Executor handshakeLoop) {
        this.limits = limits;
        this.helloExchange = helloExchange;
        this.receiver = receiver;
        this.peers = peers;
        this.onPeersChanged = onPeersChanged;
        this.onMemberConnected = onMemberConnected;
        this.counters = counters;
        this.warnings = warnings;
        this.requestHandlers = requestHandlers;
        this.offloader =
                new HandshakeOffloader(
                        step -> handshakeLoop.execute(helloExchange.handshake().track(step)),
                        WAITING_CALLS_MAX);
    }

    public Map<String, StreamHandler> handlers() {
        return Map.of(
                PeerProtocol.FRAMES, offloader.offload(this::openFrames),
                PeerProtocol.ASK, this::openAsk,
                PeerProtocol.MEMBERS, offloadUnary((call, request) -> handleMembers(call)),
                PeerProtocol.FORMER_MEMBER, offloadUnary(this::handleFormerMember));
    }

    private StreamHandler offloadUnary(BiConsumer<InboundStream, Bytes> handler) {
        return offloader.offload((call, headers) ->
                UnaryRequest.read(call, request -> handler.accept(call, request)));
    }

    /** Returns the committed configuration to a server that wants to join. */
    private void handleMembers(InboundStream call) {
        Members committed = peers.committed();
        if (committed == null || committed.all().isEmpty()) {
            call.close(
                    Status.UNAVAILABLE.withDescription(
                            "the member does not know a configuration yet; try again"));
        } else if (!peers.membership().isSettled()) {
            // The caller would conclude from an outdated answer that it is not a member.
            call.close(
                    Status.UNAVAILABLE.withDescription(
                            "its configuration may be out of date; try again"));
        } else {
            call.respond(helloExchange.membersReply(committed));
        }
    }

    private void handleFormerMember(InboundStream call, Bytes request) {
        try {
            if (helloExchange.isFormerMember(PeerMessages.FormerMemberRequest.decode(request))) {
                handleMembers(call);
            } else {
                call.close(Status.NOT_FOUND);
            }
        } catch (Malformed malformed) {
            call.close(Status.INVALID_ARGUMENT.withDescription(malformed.what()));
        }
    }

    /**
     * A hello that was verified for a peer's control stream holds as long as that stream may
     * deliver frames, so an RPC that repeats it stays on the socket's loop.
     */
    private StreamListener openAsk(InboundStream call, Headers headers) {
        HelloHeader header = HelloHeader.decodeOrNull(headers);
        FrameStream control = header == null ? null : controlStreamOf(header);
        return header != null && control != null && control.vouchesFor(header, call)
                ? readAsk(call, header, /* onHandshakeLoop= */ false)
                : offloader.offload(this::verifyAsk).onOpened(call, headers);
    }

    private @Nullable FrameStream controlStreamOf(HelloHeader header) {
        return streams.get(new StreamKey(header.hello().from(), ConnectionType.CONTROL));
    }

    private StreamListener verifyAsk(InboundStream call, Headers headers) {
        if (!closed
                && helloExchange.verify(headers, call.callerCertificate())
                        instanceof HelloExchange.Accepted(var header)) {
            onPeersChanged.run(); // the hello may have advertised new addresses
            FrameStream control = controlStreamOf(header);
            if (control != null) {
                control.lastVerified = new VerifiedHello(header, call.callerCertificate());
            }
            return readAsk(call, header, /* onHandshakeLoop= */ true);
        }
        return call.refuse(
                Status.FAILED_PRECONDITION.withDescription("the caller is not a verified member"));
    }

    private StreamListener readAsk(
            InboundStream call, HelloHeader header, boolean onHandshakeLoop) {
        // Behind a proxy, a connection may carry only RPCs.
        call.trust(/* onRaftLoop= */ false);
        ServerId from = header.hello().from();
        return UnaryRequest.read(call, request -> handleAsk(call, from, request, onHandshakeLoop));
    }

    /** An empty request only measures the round-trip time, and gets an empty response. */
    private void handleAsk(
            InboundStream call, ServerId from, Bytes question, boolean onHandshakeLoop) {
        Bytes request;
        try {
            request = PeerMessages.decodeContent(question);
        } catch (Malformed malformed) {
            call.close(Status.INVALID_ARGUMENT.withDescription(malformed.what()));
            return;
        }
        if (request.isEmpty()) {
            call.respond(Bytes.EMPTY);
            return;
        }
        PeerRpcHandler handler = requestHandlers.apply(request.at(0));
        if (handler == null) {
            call.close(Status.UNAVAILABLE);
            return;
        }
        Consumer<@Nullable Bytes> respond =
                response -> {
                    if (response == null) {
                        call.close(Status.UNAVAILABLE);
                    } else {
                        call.respond(PeerMessages.encodeContent(response));
                    }
                };
        if (onHandshakeLoop || handler instanceof PeerRpcHandler.Inline) {
            handler.answer(from, request, respond);
        } else {
            boolean _ = offloader.admit(call, () -> handler.answer(from, request, respond));
        }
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
        streams.values().forEach(FrameStream::endIfOutOfDate);
    }

    StreamListener openFrames(InboundStream call, Headers headers) {
        if (closed) {
            // The call has waited for the handshake loop, and ends with the server.
            return StreamListener.NONE;
        }
        return switch (helloExchange.verify(headers, call.callerCertificate())) {
            case HelloExchange.Refused refused -> refuse(call, refused);
            case HelloExchange.Accepted accepted -> {
                onPeersChanged.run(); // the hello may have advertised new addresses
                onMemberConnected.accept(accepted.header().hello().from());
                yield accept(call, accepted.header(), null);
            }
            case HelloExchange.Provisional provisional -> {
                Hello hello = provisional.header().hello();
                if (!peers.recordUnverified(hello.from(), provisional.urls(), hello.belongsAt())) {
                    yield refuse(
                            call,
                            helloExchange.refuse(
                                    RefusalReason.Code.OTHER.with(
                                            "the advertised peer URLs "
                                                    + provisional.urls()
                                                    + " are invalid, or the caller uses this"
                                                    + " member's id")));
                }
                onPeersChanged.run();
                yield accept(call, provisional.header(), provisional);
            }
        };
    }

    private StreamListener refuse(InboundStream call, HelloExchange.Refused refused) {
        HelloRefusal refusal = refused.refusal();
        if (refusal.ruling() instanceof Ruling.Deferred) {
            streams.values().stream()
                    .filter(stream -> stream.key.from().equals(refused.from()))
                    .forEach(FrameStream::probe);
        }
        if (!refusal.isTemporary() && !helloExchange.isRoutine(refusal)) {
            warnings.warn(
                    refusal.reason().description(),
                    "refused the peer at %s: %s"
                            .formatted(
                                    call.callerAddress(),
                                    RefusalMessages.forRefuser(
                                            refusal.reason(),
                                            helloExchange.handshake().wording())));
        }
        call.close(RefusalTrailers.status(refusal), RefusalTrailers.encode(refusal));
        return StreamListener.NONE;
    }

    private StreamListener accept(
            InboundStream call,
            HelloHeader header,
            HelloExchange.@Nullable Provisional provisional) {
        FrameStream stream = new FrameStream(call, header, provisional);
        call.trust(provisional == null && header.type().carriesRaftMessages());
        call.accept();
        if (header.type().carriesRaftMessages()) {
            stream.peerCounters.countInboundStream();
        }
        if (header.type() == ConnectionType.APPEND) {
            stream.peerCounters.countChunksOf(call::receivedChunks);
        }
        FrameStream older = streams.put(stream.key, stream);
        if (older != null) {
            // The older stream is probably half-open, or the peer would not have reconnected.
            older.abort("a newer connection replaced this one");
        }
        if (header.type() == ConnectionType.CONTROL && provisional == null) {
            receiver.advertised(stream.hello.from(), stream.hello.versions());
        }
        call.resume();
        stream.endIfOutOfDate(); // the configuration may have changed since the hello
        return stream;
    }

    /** One accepted stream of frames from a peer. */
    private final class FrameStream implements StreamListener {
        private final InboundStream call;
        private final HelloHeader header;
        private final Hello hello;
        private final StreamKey key;

        /** Set if the sender was accepted provisionally; null for a verified member. */
        private final HelloExchange.@Nullable Provisional provisional;

        private final InboundConnection connection;

        private final PeerCounters peerCounters;

        /** The hello of the sender's last verified RPC. */
        private volatile @Nullable VerifiedHello lastVerified;

        // Guarded by this. Any thread may end the stream, which must deliver nothing afterwards.
        private boolean ended;
        private boolean probed;

        FrameStream(
                InboundStream call,
                HelloHeader header,
                HelloExchange.@Nullable Provisional provisional) {
            this.call = call;
            this.header = header;
            this.hello = header.hello();
            this.key = new StreamKey(hello.from(), header.type());
            this.provisional = provisional;
            this.peerCounters = counters.apply(hello.from());
            this.connection = helloExchange.handshake().connect(hello);
        }

        boolean vouchesFor(HelloHeader repeated, InboundStream rpc) {
            VerifiedHello verified = lastVerified;
            return verified != null
                    && repeated.repeats(verified.header())
                    && Objects.equals(rpc.callerCertificate(), verified.certificate())
                    && !connection.isFenced()
                    && isOpen();
        }

        void endIfOutOfDate() {
            if (!peers.all().containsKey(hello.from())
                    || helloExchange.handshake().isKnownRemoved(hello.from())) {
                abort("the caller is no longer a member");
            } else if (connection.isFenced()) {
                abort("the caller's member was re-admitted since its hello");
            } else if (provisional != null
                    && !provisional.configured().equals(peers.configuredAddresses(hello.from()))) {
                abort("the caller's configuration has changed; reconnect to be verified");
            }
        }

        /**
         * Sends an empty batch, to which a host that no longer has the connection responds with a
         * reset.
         */
        synchronized void probe() {
            if (!ended && !probed) {
                probed = true;
                call.send(FrameBatch.of(helloExchange.self(), List.of()));
            }
        }

        @Override
        public boolean onMessage(Bytes bytes) {
            List<Frame> frames;
            try {
                frames = FrameReader.read(bytes, hello.from(), limits);
            } catch (Malformed malformed) {
                warnings.warn(
                        "closed the connection of peer %s at %s: %s"
                                .formatted(hello.from(), call.callerAddress(), malformed.what()));
                end(Status.INVALID_ARGUMENT.withDescription(malformed.what()));
                return false;
            }
            return onFrames(frames, bytes.size());
        }

        /** Returns whether to read the next message. */
        private boolean onFrames(List<Frame> frames, int bytes) {
            if (provisional != null || connection.isFenced()) {
                endIfOutOfDate(); // the sender may only now have been removed or replaced
            }
            InboundConnection.Step step = connection.stepFor(frames);
            if (step == InboundConnection.Step.RECORD_PARTNER) {
                // The stream stays paused until the partner is durable.
                offloader.execute(call, () -> recordPartner(frames, bytes));
                return false;
            }
            return deliver(frames, bytes, step == InboundConnection.Step.DELIVER);
        }

        private void recordPartner(List<Frame> frames, int bytes) {
            if (isOpen()) {
                connection.recordPartner();
                if (onFrames(frames, bytes)) {
                    call.resume();
                }
            }
        }

        private synchronized boolean isOpen() {
            return !ended && !closed;
        }

        private synchronized boolean deliver(List<Frame> frames, int bytes, boolean mutual) {
            if (ended || closed) {
                return false;
            }
            if (header.type() == ConnectionType.CONTROL) {
                // Not set at the hello, when an older stream could still deliver responses.
                peerCounters.electionTimeoutMillis = header.electionTimeoutMillis();
            }
            if (mutual) {
                List<Frame> admitted =
                        provisional == null
                                ? frames
                                : frames.stream().filter(this::isAdmitted).toList();
                receiver.receive(hello.from(), admitted);
            }
            peerCounters.receivedBytes.add(bytes);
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
                        case Message.Forward _,
                                Message.ChangeMembers _,
                                Message.FetchSnapshot _,
                                Message.ReadIndex _ ->
                                false;
                        case Message.Auxiliary(_, int code, _) ->
                                MessageType.ofCode(code) != MessageType.PROBE
                                        && MessageType.ofCode(code) != MessageType.PROGRESS_REQUEST;
                        default -> true;
                    };
        }

        @Override
        public void onHalfClosed() {
            end(Status.OK);
        }

        @Override
        public void onClosed(Status status, Headers trailers) {
            markEnded();
        }

        void abort(String reason) {
            end(Status.ABORTED.withDescription(reason));
        }

        void end(Status status) {
            if (markEnded()) {
                call.close(status);
            }
        }

        private boolean markEnded() {
            synchronized (this) {
                if (ended) {
                    return false;
                }
                ended = true;
            }
            if (header.type().carriesRaftMessages()) {
                peerCounters.activeIn.decrementAndGet();
            }
            connection.close();
            streams.remove(key, this);
            return true;
        }
    }
}
