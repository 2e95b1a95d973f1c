package io.jangada.transport.peer;

import io.jangada.node.Frame;
import io.jangada.node.Transport.Receiver;
import io.jangada.node.internal.advice.LogText;
import io.jangada.node.internal.handshake.Handshake;
import io.jangada.node.internal.handshake.HelloRefusal;
import io.jangada.node.internal.handshake.RefusalMessages;
import io.jangada.node.runtime.ConnectionType;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.ServerId;
import io.jangada.transport.Address;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.internal.codec.EncodedFrame;
import io.jangada.transport.internal.codec.FrameBatch;
import io.jangada.transport.internal.codec.PeerMessages;
import io.jangada.transport.internal.handshake.HelloExchange;
import io.jangada.transport.internal.handshake.RefusalTrailers;
import io.jangada.transport.internal.protocol.PeerProtocol;
import io.jangada.transport.stream.Headers;
import io.jangada.transport.stream.OutboundStream;
import io.jangada.transport.stream.PeerConnection;
import io.jangada.transport.stream.Status;
import io.jangada.transport.stream.StreamOpener;
import io.jangada.transport.stream.TransportHost;
import io.jangada.transport.stream.UnaryCall;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import javax.net.ssl.SSLHandshakeException;

/**
 * The outbound connection of one type to one peer. It connects, sends the hello, drains its queue
 * into the stream, and reconnects with backoff.
 *
 * <p>The handshake loop owns its state, because the answer to a hello may have to be stored. The
 * socket's loop writes to the stream. Other threads only add frames to the {@link SendQueue}.
 */
public final class OutboundConnection {
    private static final Logger LOG = System.getLogger(OutboundConnection.class.getName());

    /** The interval between measurements of the round-trip time. */
    private static final long ROUND_TRIP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The most that waits for the first stream. It is not charged to the host's budget yet. */
    private static final int EARLY_BYTES_MAX = 8 << 10;

    private final PeerTransport transport;
    private final TransportLimits limits;
    final ServerId peer;
    final ConnectionType type;
    private final HelloExchange helloExchange;
    private final Handshake handshake;
    private final Receiver receiver;
    final PeerCounters counters;
    private final TransportHost host;
    private final TransportLoops loops;
    private final ScheduledExecutorService socketLoop;
    final SendQueue queue;

    /** See {@link io.jangada.transport.stream.TransportSockets#isShared}. */
    private final boolean shared;

    private final long createdNanos;

    private @Nullable Future<?> reconnect;
    private int attempts;
    private int consecutiveFailures;
    private boolean wasAccepted;
    private boolean closed;

    /** Whether the connection has not been needed yet; see {@link #activate}. */
    private volatile boolean dormant;

    // Read by the socket's loop.
    private volatile @Nullable Attempt attempt;
    private volatile List<Address> addresses = List.of();

    /** Whether the founding guard may still wait for an outcome of this connection's hellos. */
    private volatile boolean awaitedByFounder;

    // Read by every sender.
    private volatile boolean refused;

    OutboundConnection(
            PeerTransport transport,
            HelloExchange helloExchange,
            Receiver receiver,
            ServerId peer,
            ConnectionType type) {
        this.transport = transport;
        this.limits = transport.settings.limits();
        this.peer = peer;
        this.type = type;
        this.helloExchange = helloExchange;
        this.handshake = helloExchange.handshake();
        this.receiver = receiver;
        this.counters = transport.counters(peer);
        this.host = transport.host;
        this.loops = transport.loops;
        this.socketLoop = loops.socketLoop(type);
        this.queue = new SendQueue(transport.settings.self(), limits);
        this.shared = loops.sockets().isShared();
        this.createdNanos = host.clock().now();
        this.awaitedByFounder = type == ConnectionType.CONTROL;
        this.dormant = shared && !type.carriesRaftMessages();
        if (dormant) {
            queue.openEarly(EARLY_BYTES_MAX);
        }
    }

    /** Queues a frame, and returns false if it was dropped. May be called on any thread. */
    boolean send(Frame frame) {
        if (dormant) {
            activate();
        }
        SendQueue.OfferResult result = SendQueue.OfferResult.DROPPED;
        if (queue.isOpen()) {
            EncodedFrame encoded = EncodedFrame.of(frame);
            if (encoded.bytes() <= limits.frameBytesMax()
                    && frame.payloads().size() <= limits.batchPayloadsMax()) {
                result = queue.offer(encoded);
            } else {
                warnOfLargeFrame(encoded);
            }
        }
        boolean queued =
                result == SendQueue.OfferResult.QUEUED
                        || (result == SendQueue.OfferResult.NEEDS_DRAIN
                                && runOnSocketLoop(this::drain));
        if (!queued) {
            counters.droppedFrames.increment();
        }
        return queued;
    }

    private void warnOfLargeFrame(EncodedFrame encoded) {
        String line = "dropped a frame for peer %s: it has %s %s, and the limit is %s";
        int payloads = encoded.frame().payloads().size();
        transport.warnings.warn(
                payloads > limits.batchPayloadsMax()
                        ? line.formatted(peer, payloads, "payloads", limits.batchPayloadsMax())
                        : line.formatted(peer, encoded.bytes(), "bytes", limits.frameBytesMax()));
    }

    /**
     * Connects if this connection is dormant. Most groups of a host never send a snapshot, so their
     * streams for it would be a third of all handshakes, unused. May be called on any thread.
     */
    void activate() {
        if (dormant) {
            loops.queueOnHandshakeLoop(() -> {
                if (dormant) {
                    dormant = false;
                    if (!addresses.isEmpty()) {
                        connect();
                    }
                }
            });
        }
    }

    /** Sends the queued frames: at once on the socket's loop, and else in a task of that loop. */
    void flush() {
        if (queue.queuedBytes() == 0 || !queue.flush()) {
            return;
        }
        try {
            if (loops.sockets().isInEventLoop(socketLoop)) {
                drain();
            } else {
                socketLoop.execute(this::drain);
            }
        } catch (RejectedExecutionException _) {
            // The transport was closed meanwhile.
        }
    }

    /**
     * Sends an RPC. The callback gets null if no response arrives in time. May be called on any
     * thread.
     */
    public void ask(Bytes request, long timeoutNanos, Consumer<@Nullable Bytes> callback) {
        boolean submitted =
                runOnSocketLoop(() -> {
                    Attempt current = attempt;
                    if (current == null || !current.accepted) {
                        callback.accept(null);
                    } else {
                        current.ask(request, timeoutNanos, callback);
                    }
                });
        if (!submitted) {
            callback.accept(null);
        }
    }

    /**
     * Sets the peer's addresses, which are tried in turn. Reconnects if the current address is no
     * longer among them.
     */
    void updateAddresses(List<Address> next) {
        // Always queued, because the caller holds a lock that the driver takes too.
        loops.queueOnHandshakeLoop(() -> {
            Attempt current = attempt;
            boolean first = addresses.isEmpty();
            addresses = next;
            if (first && !dormant) {
                connect();
            } else if (current != null && !next.contains(current.address)) {
                current.cancel("the peer's address has changed");
            }
        });
    }

    /**
     * Ends the delay after an attempt that the peer did not accept, and any delay of a member that
     * may be waiting for this peer to found the cluster. Two members whose accepted streams keep
     * failing still back off. May be called on any thread.
     */
    public void reconnectEarly() {
        loops.runOn(
                loops.handshake(),
                () -> {
                    boolean urgent = refused || !wasAccepted || handshake.hasEmptyLog();
                    if (urgent && attempt == null && reconnect != null && reconnect.cancel(false)) {
                        connect();
                    }
                });
    }

    /** Closes the connection permanently. */
    void close() {
        queue.close();
        loops.runOn(
                loops.handshake(),
                () -> {
                    closed = true;
                    Attempt last = attempt;
                    if (last != null) {
                        // Shut down now: the event loop may be gone by the time the call ends.
                        last.cancel("this member closed the connection");
                        runOnSocketLoop(last.connection::close);
                    }
                });
    }

    private boolean runOnSocketLoop(Runnable task) {
        return loops.runOn(socketLoop, task);
    }

    /** Call it only from the handshake loop, which therefore cannot have terminated. */
    private Future<?> schedule(Runnable task, long delayNanos) {
        return host.timer().schedule(loops.handshake(), task, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void connect() {
        if (closed) {
            return;
        }
        Address address = addresses.get(attempts++ % addresses.size());
        Attempt next;
        try {
            next = new Attempt(address);
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "cannot connect to peer " + peer + " at " + address, e);
            if (type == ConnectionType.CONTROL) {
                handshake.onControlFailed(peer, null, false, 0);
            }
            var _ = schedule(this::connect, jittered(backoff(limits, consecutiveFailures++)));
            return;
        }
        attempt = next;

        if (!shared) {
            var _ = schedule(next::onConnectTimeout, limits.connectTimeout().toNanos());
        }
    }

    /** A shared connection logs its ups and downs once for all groups. */
    private Level routineLevel() {
        return shared ? Level.DEBUG : Level.INFO;
    }

    private boolean isAfterFounderWait(long nanos) {
        return nanos - createdNanos >= HelloExchange.FOUNDER_WAIT.toNanos();
    }

    private Headers hello() {
        return helloExchange.helloHeaders(peer, type, receiver.electionTimeoutMillis());
    }

    /** Sends queued frames for as long as flow control allows. Runs on the socket's loop. */
    private void drain() {
        Attempt current = attempt;
        if (current == null || !current.accepted) {
            return;
        }
        // If the stream is not ready, the drain stays scheduled and onReady resumes it.
        while (queue.queuedBytes() > 0 && current.stream.isReady()) {
            FrameBatch batch = queue.pollBatch();
            if (batch.frames().isEmpty()) {
                return; // The handshake loop has closed the queue.
            }

            counters.sentBytes.add(batch.size());
            current.stream.send(batch);
        }
    }

    private void onAccepted(Attempt current) {
        if (current != attempt || current.accepted || current.timedOut || closed) {
            return;
        }
        current.accepted = true;
        refused = false;
        handshake.onAccepted(peer);
        queue.setBudget(current.stream.budget());
        queue.open(); // before the peer counts as connected
        runOnSocketLoop(this::drain);
        if (type.carriesRaftMessages()) {
            counters.activeOut.incrementAndGet();
        }
        LOG.log(routineLevel(), "connected to peer {0} at {1}, {2}", peer, current.address, type);
        if (type == ConnectionType.CONTROL) {
            if (!shared) {
                measureRoundTrip(current);
            }
            handshake.onControlOpen(peer);
        }
    }

    /** Measures the round-trip time with an empty RPC, repeatedly while this attempt is current. */
    private void measureRoundTrip(Attempt current) {
        if (current != attempt || closed) {
            return;
        }
        long startNanos = host.clock().now();
        current.ask(
                Bytes.EMPTY,
                ROUND_TRIP_INTERVAL_NANOS,
                response -> {
                    if (response != null) {
                        long nanos = host.clock().now() - startNanos;
                        loops.runOffRaftLoop(() -> transport.roundTripListener.accept(peer, nanos));
                    }
                });
        var _ = schedule(() -> measureRoundTrip(current), ROUND_TRIP_INTERVAL_NANOS);
    }

    private void onClosed(Attempt current, Status status, Headers trailers) {
        if (current != attempt) {
            return;
        }
        attempt = null;
        current.connection.close();
        counters.droppedFrames.add(queue.close());
        boolean mayHaveLostFrames = current.accepted && type.carriesRaftMessages();
        if (mayHaveLostFrames) {
            counters.activeOut.decrementAndGet();
        }
        if (closed) {
            return;
        }
        counters.failures.increment();
        refused = status.code() == Status.Code.FAILED_PRECONDITION;
        wasAccepted = current.accepted;
        HelloRefusal refusal = RefusalTrailers.decode(status, trailers);
        logFailure(current, status, refused ? refusal : null);
        if (current.wasStable()) {
            consecutiveFailures = 0;
        }

        Duration wait = refused ? waitAfter(refusal) : backoff(limits, consecutiveFailures++);
        reconnect = schedule(this::connect, jittered(wait));
        if (mayHaveLostFrames) {
            receiver.lost(peer);
        }
        reportToHandshake(current, refusal);
    }

    /** A restored member at the peer's address waits only briefly for a call when it starts. */
    private Duration waitAfter(@Nullable HelloRefusal refusal) {
        boolean rival =
                type == ConnectionType.CONTROL && refusal != null && refusal.isFromOtherCluster();
        return rival && limits.backoffMax().compareTo(limits.backoffRefused()) < 0
                ? limits.backoffMax()
                : limits.backoffRefused();
    }

    private void reportToHandshake(Attempt ended, @Nullable HelloRefusal refusal) {
        boolean credible = helloExchange.isCredible(peer, ended.address);
        if (type == ConnectionType.CONTROL) {
            if (ended.accepted || isAfterFounderWait(ended.startNanos)) {
                awaitedByFounder = false;
            }
            handshake.onControlFailed(
                    peer, refusal, credible, host.clock().now() - ended.startNanos);
        }
        if (refusal != null && credible) {
            handshake.onRefused(peer, refusal);
        }
    }

    /** Netty's codec may have wrapped the error. */
    private static boolean isOutOfMemory(@Nullable Throwable cause) {
        return cause instanceof OutOfMemoryError
                || (cause != null && cause.getCause() instanceof OutOfMemoryError);
    }

    private static String describe(Status status) {
        if (status.cause() instanceof SSLHandshakeException failure
                && failure.getCause() instanceof CertificateException untrusted
                && untrusted.getMessage() != null) {
            return untrusted.getMessage(); // A native engine's own message does not say why.
        }
        return status.cause() instanceof IOException cause && cause.getMessage() != null
                ? cause.getMessage()
                : String.valueOf(status.description());
    }

    /** Says in one line why a connection has failed. */
    public static String describeFailure(Status status) {
        return LogText.sanitize(describe(status));
    }

    private void logFailure(Attempt current, Status status, @Nullable HelloRefusal refusal) {
        if (!refused && status.cause() == null && !LOG.isLoggable(routineLevel())) {
            return; // A lost host ends thousands of streams, just before their elections.
        }
        String reason = describeFailure(status);
        String where = handshake.wording().id(peer) + " at " + current.address + ", " + type + ": ";
        if (isOutOfMemory(status.cause())) {
            // Netty has swallowed the error. Logging it as the cause makes a server stop.
            LOG.log(
                    Level.ERROR,
                    "out of memory on the connection to peer " + where + reason,
                    status.cause());
        } else if (refusal != null && helloExchange.isRoutine(refusal)) {
            LOG.log(Level.DEBUG, "refused by peer " + where + reason);
        } else if (refusal != null) {
            warnOfLastingFailure(
                    reason,
                    "refused by peer "
                            + where
                            + RefusalMessages.forRefused(refusal.reason(), handshake.wording()));
        } else if (current.accepted) {
            LOG.log(routineLevel(), "lost the connection to peer " + where + reason);
        } else if (isUntrustedCertificate(status)) {
            warnOfLastingFailure(
                    reason,
                    "cannot connect to peer "
                            + where
                            + reason
                            + "; check that peer's certificate, and the CA that this member"
                            + " trusts");
        } else if (consecutiveFailures == 0) {
            LOG.log(routineLevel(), "cannot connect to peer " + where + reason);
        }
    }

    public static boolean isUntrustedCertificate(Status status) {
        return status.cause() instanceof SSLHandshakeException failure
                && failure.getCause() instanceof CertificateException;
    }

    /** All connections to the peer fail alike, so one line stands for them. */
    private void warnOfLastingFailure(String reason, String line) {
        if (transport.warnings.tryReport(peer + ": " + reason)) {
            LOG.log(Level.WARNING, loops.sockets().logPrefix() + line);
        }
    }

    /**
     * The delay before reconnecting, which doubles with each consecutive failure up to the maximum.
     */
    public static Duration backoff(TransportLimits limits, int failures) {
        Duration wait = limits.backoffMin().multipliedBy(1L << Math.min(failures, 16));
        return wait.compareTo(limits.backoffMax()) < 0 ? wait : limits.backoffMax();
    }

    /**
     * Returns a random delay between half of {@code wait} and all of it, so that members do not
     * reconnect in lockstep.
     */
    public static long jittered(Duration wait, RandomGenerator random) {
        long nanos = wait.toNanos();
        return nanos / 2 + random.nextLong(nanos / 2 + 1);
    }

    private long jittered(Duration wait) {
        return jittered(wait, loops.sockets().random());
    }

    /** One connection attempt, and the stream that it opens if it succeeds. */
    private final class Attempt implements StreamOpener {
        private final Address address;
        private final PeerConnection connection;
        private final OutboundStream stream;
        private volatile long startNanos = host.clock().now();
        private volatile boolean accepted;
        private boolean timedOut;

        Attempt(Address address) {
            this.address = address;
            this.connection =
                    loops.sockets()
                            .connect(
                                    address,
                                    transport.settings.tls(),
                                    limits.connectTimeout(),
                                    FrameBatch.messageBytesMax(limits),
                                    socketLoop);
            this.stream = connection.open(this);
        }

        @Override
        public ConnectionType type() {
            return type;
        }

        @Override
        public Headers buildHello() {
            startNanos = host.clock().now();
            return hello();
        }

        @Override
        public boolean onUnreachable(long attemptNanos) {
            if (awaitedByFounder) {
                startNanos = host.clock().now() - attemptNanos;
            }
            return addresses.size() > 1 || (awaitedByFounder && isAfterFounderWait(startNanos));
        }

        /** Whether the connection lasted long enough to reset the backoff. */
        boolean wasStable() {
            return accepted && host.clock().now() - startNanos > limits.backoffMax().toNanos();
        }

        void ask(Bytes request, long timeoutNanos, Consumer<@Nullable Bytes> callback) {
            connection.call(
                    PeerProtocol.ASK,
                    hello(),
                    PeerMessages.encodeContent(request),
                    timeoutNanos,
                    new UnaryCall((answer, status) -> callback.accept(contentOf(answer))));
        }

        private static @Nullable Bytes contentOf(@Nullable Bytes answer) {
            try {
                return answer == null ? null : PeerMessages.decodeContent(answer);
            } catch (Malformed malformed) {
                return null;
            }
        }

        void onConnectTimeout() {
            if (this == attempt && !accepted) {
                timedOut = true;
                cancel("the peer did not respond to the hello in time");
            }
        }

        void cancel(String reason) {
            runOnSocketLoop(() -> stream.cancel(reason));
        }

        @Override
        public void onHeaders(Headers accepted) {
            loops.queueOnHandshakeLoop(() -> OutboundConnection.this.onAccepted(this));
        }

        @Override
        public void onReady() {
            runOnSocketLoop(OutboundConnection.this::drain);
        }

        /** Always queued, because a stream may fail before its attempt is the current one. */
        @Override
        public void onClosed(Status status, Headers trailers) {
            loops.queueOnHandshakeLoop(
                    () -> OutboundConnection.this.onClosed(this, status, trailers));
        }
    }
}
