package io.jangada.transport.peer;

import io.jangada.node.Frame;
import io.jangada.node.Transport;
import io.jangada.node.Transport.Receiver;
import io.jangada.node.internal.wire.MessageType;
import io.jangada.node.runtime.ConnectionType;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.check.Check;
import io.jangada.transport.Address;
import io.jangada.transport.Incarnations;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.handshake.HelloExchange;
import io.jangada.transport.internal.handshake.PeerDirectory;
import io.jangada.transport.internal.handshake.RateLimitedLog;
import io.jangada.transport.stream.SocketHandle;
import io.jangada.transport.stream.TransportHost;
import io.jangada.transport.stream.TransportSockets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * The {@link Transport} that connects members over gRPC, with three connections to each peer and
 * three from each peer. It is thread-safe.
 */
public class PeerTransport implements Transport {
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    final TransportSettings settings;
    private final Incarnations incarnations;
    final RateLimitedLog warnings;
    private final PeerDirectory peers;
    private final ConcurrentSkipListMap<ServerId, PeerCounters> counters =
            new ConcurrentSkipListMap<>();

    /** Guards changes to the set of connections. */
    private final Object connectionsLock = new Object();

    final TransportHost host;
    private final TransportSockets sockets;
    final TransportLoops loops;
    // Replaced under connectionsLock, read by every sender.
    private volatile List<OutboundConnection> connections = List.of();

    /** Whether a frame was queued since the last flush. Most turns of the driver queue none. */
    private volatile boolean unflushed;

    private volatile long heartbeatLateNanos = Long.MAX_VALUE;
    private final LongAdder lateHeartbeats = new LongAdder();

    /** The peers of {@link #connections}. */
    private SortedMap<ServerId, List<Address>> connectedPeers = new TreeMap<>();

    /** Null until {@link #start}, like the service. */
    private @Nullable BiFunction<ServerId, ConnectionType, OutboundConnection> connector;

    private @Nullable PeerService service;
    private final Map<Byte, PeerRpcHandler> requestHandlers = new ConcurrentHashMap<>();
    volatile ObjLongConsumer<ServerId> roundTripListener = (member, value) -> {};
    private boolean closing;
    private @Nullable SocketHandle server;

    /**
     * Creates a transport, which opens no socket until {@link #start}, and shuts the host's sockets
     * down when it closes.
     */
    public PeerTransport(
            TransportHost host, TransportSettings settings, Incarnations incarnations) {
        this.host = host;
        this.sockets = host.sockets();
        this.loops = TransportLoops.of(sockets);
        this.warnings =
                new RateLimitedLog(
                        System.getLogger("io.jangada.transport.GrpcTransport"),
                        loops::runOffRaftLoop,
                        sockets.logPrefix());
        this.incarnations = incarnations;
        this.settings = settings;
        this.peers = new PeerDirectory(settings, warnings, host.clock()::now);
    }

    @Override
    public ScheduledExecutorService eventLoop() {
        return loops.raft();
    }

    /**
     * Starts listening and connects to every peer.
     *
     * @throws UncheckedIOException if a listen address cannot be bound; the message names it
     * @throws IllegalStateException if the transport was already started
     */
    @Override
    public synchronized void start(Receiver receiver) {
        Check.that(server == null, "the transport was already started");
        HelloExchange helloExchange =
                new HelloExchange(settings, peers, incarnations, receiver, host.clusterToken());
        helloExchange
                .handshake()
                .awaitFounders(peers.configuredIds(), HelloExchange.FOUNDER_WAIT.toNanos());
        PeerService inbound =
                new PeerService(
                        settings.limits(),
                        helloExchange,
                        receiver,
                        peers,
                        this::updateConnections,
                        this::reconnectEarly,
                        this::counters,
                        warnings,
                        requestHandlers::get,
                        loops::queueOnHandshakeLoop);
        server = listen(inbound);
        synchronized (connectionsLock) {
            service = inbound;
            connector =
                    (peer, type) ->
                            new OutboundConnection(this, helloExchange, receiver, peer, type);
        }
        updateConnections();
    }

    private SocketHandle listen(PeerService inbound) {
        try {
            return sockets.listen(settings, inbound.handlers());
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot listen for peers on " + settings.listen(), failure);
        }
    }

    /**
     * A peer that calls this member is running and knows it, for example after a restart or a join.
     */
    private void reconnectEarly(ServerId peer) {
        connections(peer).forEach(OutboundConnection::reconnectEarly);
    }

    private Stream<OutboundConnection> connections(ServerId peer) {
        return connections.stream().filter(connection -> connection.peer.equals(peer));
    }

    PeerCounters counters(ServerId peer) {
        return counters.computeIfAbsent(peer, _ -> new PeerCounters(host.clock()));
    }

    @Override
    public void members(Members committed, long index, Members latest) {
        peers.updateMembers(committed, index, latest);
        updateConnections();
    }

    @Override
    public void committed(long index, boolean settled) {
        peers.membership().updateCommitted(index, settled);
    }

    /**
     * Declares that the log entry at {@code index}, which added this member, is committed. Peers
     * can then report this member's removal even if it restarts with neither a snapshot nor a later
     * configuration. May be called on any thread.
     */
    public void markAddedAt(long index) {
        peers.membership().markAddedAt(index);
    }

    /** Returns the hosts of all members in the known configurations. Any thread may call it. */
    public List<String> memberHosts() {
        return peers.memberHosts();
    }

    @Override
    public boolean hasAddress(ServerId member, Members next) {
        return peers.hasAddress(member, next);
    }

    @Override
    public void leader(@Nullable ServerId leader) {
        peers.updateLeader(leader);
        updateConnections();
    }

    /** Connects to every current peer, and closes the connections to and from all other servers. */
    private void updateConnections() {
        synchronized (connectionsLock) {
            if (closing) {
                return;
            }
            SortedMap<ServerId, List<Address>> all = peers.all();
            if (connector != null && !all.equals(connectedPeers)) {
                connectTo(all, connector);
            }
            if (service != null) {
                service.endOutdatedStreams();
            }
            counters.keySet().retainAll(all.keySet());
        }
    }

    private void connectTo(
            SortedMap<ServerId, List<Address>> all,
            BiFunction<ServerId, ConnectionType, OutboundConnection> connect) {
        List<OutboundConnection> next = new ArrayList<>();
        for (ConnectionType type : ConnectionType.values()) {
            all.forEach((peer, addresses) -> {
                OutboundConnection known = connection(type, peer);
                next.add(known == null ? connect.apply(peer, type) : known);
                next.getLast().updateAddresses(addresses);
            });
        }
        List<OutboundConnection> before = connections;
        connections = next;
        connectedPeers = all;
        before.stream()
                .filter(old -> !all.containsKey(old.peer))
                .forEach(OutboundConnection::close);
    }

    @Override
    public boolean detectsSilentPeers() {
        return sockets.isShared();
    }

    @Override
    public boolean isUnreachable(ServerId peer) {
        OutboundConnection control = connection(ConnectionType.CONTROL, peer);
        return control == null || !control.queue.isOpen();
    }

    @Override
    public boolean send(ServerId to, Frame frame) {
        OutboundConnection connection = connection(MessageType.connectionOf(frame.message()), to);
        if (connection == null) {
            return false;
        }
        if (frame.message() instanceof Message.Heartbeat heartbeat
                && connection.counters.recordHeartbeat(heartbeat.term()) > heartbeatLateNanos) {
            lateHeartbeats.increment();
        } else if (frame.message() instanceof Message.InstallSnapshot) {
            connections(to).forEach(OutboundConnection::activate); // The peer will ask for chunks.
        }
        boolean queued = connection.send(frame);
        unflushed = true;
        return queued;
    }

    /** Starts to count {@link #lateHeartbeats}: as in etcd, those after twice this interval. */
    public void setHeartbeatInterval(long nanos) {
        heartbeatLateNanos = 2 * nanos;
    }

    /** The heartbeats that this member sent late as a leader, a sign of overload or a slow disk. */
    public long lateHeartbeats() {
        return lateHeartbeats.sum();
    }

    /**
     * Sets the handler for one type of the requests that other members send with {@link #ask}. A
     * request's first byte is its type, and one without a handler gets no response.
     */
    public void serve(int type, PeerRpcHandler handler) {
        requestHandlers.put((byte) type, handler);
    }

    /**
     * Sets the listener for round-trip times. It is called on a transport thread, about every five
     * seconds for each connected peer, with the peer and the time in nanoseconds.
     */
    public void setRoundTripListener(ObjLongConsumer<ServerId> listener) {
        roundTripListener = listener;
    }

    /**
     * Sends an RPC to another member, outside the Raft protocol. It does not block.
     *
     * @param callback called exactly once, on a transport thread or the calling one, with the
     *     response; with null if the peer is not connected, has no response, or does not respond
     *     within {@code timeout}
     */
    public void ask(
            ServerId to, Bytes request, Duration timeout, Consumer<@Nullable Bytes> callback) {
        askInline(
                to, request, timeout, bytes -> loops.runOffRaftLoop(() -> callback.accept(bytes)));
    }

    /** Like {@link #ask}, for a callback that is quick enough for the Raft thread. */
    public void askInline(
            ServerId to, Bytes request, Duration timeout, Consumer<@Nullable Bytes> callback) {
        OutboundConnection connection = connection(ConnectionType.CONTROL, to);
        if (connection == null) {
            callback.accept(null);
        } else {
            connection.ask(request, timeout.toNanos(), callback);
        }
    }

    /** Like the method with a callback. It completes with no bytes if there is no response. */
    public CompletableFuture<Bytes> ask(ServerId to, Bytes request, Duration timeout) {
        CompletableFuture<Bytes> response = new CompletableFuture<>();
        ask(to, request, timeout, bytes -> response.complete(bytes == null ? Bytes.EMPTY : bytes));
        return response;
    }

    @Override
    public void flush() {
        if (unflushed) {
            unflushed = false;
            connections.forEach(OutboundConnection::flush);
        }
    }

    /** A member has few connections, so a search is faster than a map. */
    private @Nullable OutboundConnection connection(ConnectionType type, ServerId to) {
        List<OutboundConnection> all = connections;
        for (int i = 0; i < all.size(); i++) {
            OutboundConnection connection = all.get(i);
            if (connection.type == type && connection.peer.value() == to.value()) {
                return connection;
            }
        }
        return null;
    }

    @Override
    public long electionTimeoutMillis(ServerId peer) {
        PeerCounters peerCounters = counters.get(peer);
        return peerCounters == null ? Long.MAX_VALUE : peerCounters.electionTimeoutMillis;
    }

    @Override
    public long receivedChunks(ServerId peer) {
        PeerCounters peerCounters = counters.get(peer);
        return peerCounters == null ? 0 : peerCounters.receivedChunks();
    }

    /** Returns the traffic statistics of each peer, ordered by id. */
    public List<Traffic> traffic() {
        return peers.all().keySet().stream().map(peer -> counters(peer).toTraffic(peer)).toList();
    }

    /** Returns the bytes queued in memory for {@code peer}, over all three connections. */
    public long waitingBytes(ServerId peer) {
        return connections(peer).mapToLong(each -> each.queue.queuedBytes()).sum();
    }

    @Override
    public synchronized void close() {
        synchronized (connectionsLock) {
            if (closing) {
                return;
            }
            closing = true;
            if (service != null) {
                service.close();
            }
        }
        connections.forEach(OutboundConnection::close);
        // The handshake loop closes the channels, for which their own loops must still run.
        boolean closedInTime =
                server == null || loops.awaitHandshakeLoop(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (server != null) {
            server.close();
        }
        if (sockets.isInEventLoop(loops.raft())) {
            // The ports are free. The connections end only after the caller has returned to its
            // loop.
            Thread.ofPlatform()
                    .name(TransportSockets.THREAD_NAME + "-close")
                    .daemon()
                    .start(() -> finishClosing(closedInTime));
        } else {
            finishClosing(closedInTime);
        }
    }

    private void finishClosing(boolean closedInTime) {
        if (!sockets.shutdown(Duration.ofSeconds(CLOSE_TIMEOUT_SECONDS)) || !closedInTime) {
            warnings.warn(
                    "the peer connections did not close within " + CLOSE_TIMEOUT_SECONDS + " s");
        }
    }
}
