package io.jangada.frontend.http;

import io.jangada.frontend.admission.AcceptThrottle;
import io.jangada.frontend.http.codec.ConnectionLimits;
import io.jangada.transport.netty.NettyPlatform;
import io.jangada.transport.netty.TlsHandlers;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http2.Http2Settings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Serves one handler on any number of ports, over HTTP/1.1 and HTTP/2. Thread-safe. */
public final class HttpServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HttpServer.class.getName());

    /** The sockets beyond the connection limit that may wait for their refusal or eviction. */
    private static final long CLOSING_SOCKETS_MAX = 8;

    private static final long LIMIT_WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The limits of a server.
     *
     * @param connectionsMax the number of open connections beyond which a new one replaces an idle
     *     one, or is closed
     * @param streamsMax the number of concurrent requests on one HTTP/2 connection
     * @param keepaliveInterval how long an HTTP/2 connection may be silent before it is pinged, and
     *     then before it is closed; zero disables pings
     */
    public record Settings(
            int connectionsMax,
            long streamsMax,
            Duration keepaliveInterval,
            ConnectionSteering steering) {}

    /**
     * An address to listen on.
     *
     * @param address an internet address or a {@link java.net.UnixDomainSocketAddress}
     * @param plaintext whether clients may connect without TLS
     * @param tls null if clients may not connect with TLS
     */
    public record Port(SocketAddress address, boolean plaintext, @Nullable TlsHandlers tls) {
        public Port {
            if (!plaintext && tls == null) {
                throw new IllegalArgumentException(
                        address + " requires TLS, but has no certificate");
            }
        }
    }

    final Settings settings;
    private final AcceptThrottle throttle;
    final ConnectionTable table;
    final HttpHandler handler;
    final RefusalListener refusals;
    final Executor blockingExecutor;
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();
    private final List<InetSocketAddress> addresses = new CopyOnWriteArrayList<>();
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
    final Map<EventLoop, YoungExchanges> youngExchanges = new ConcurrentHashMap<>();
    private final AtomicLong nextLimitWarningNanos = new AtomicLong(System.nanoTime());
    private volatile boolean draining;

    // Netty keeps a connection's first SETTINGS and never changes them, so connections share them.
    final Http2Settings http2Settings;
    final Http2Settings compactHttp2Settings;

    public HttpServer(
            Settings settings,
            ConnectionTable table,
            HttpHandler handler,
            RefusalListener refusals,
            Executor blockingExecutor) {
        this.blockingExecutor = blockingExecutor;
        this.refusals = refusals;
        this.table = table;
        this.settings = settings;
        this.throttle = new AcceptThrottle(settings.connectionsMax() + CLOSING_SOCKETS_MAX);
        this.handler = handler;
        this.http2Settings = Http2Handler.newSettings(settings.streamsMax());
        this.compactHttp2Settings =
                Http2Handler.newSettings(settings.streamsMax()).headerTableSize(0);
    }

    /** Binds {@code port} and starts to accept connections on it. */
    public void listen(Port port) throws IOException {
        ChannelFactory<ServerChannel> sockets = () -> EventLoops.newServerChannel(port.address());
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(EventLoops.ACCEPTOR, EventLoops.connections())
                        .channelFactory(sockets)
                        .handler(throttle)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel connection) {
                                        accept(connection, port);
                                    }
                                })
                        .bind(EventLoops.bindAddress(port.address()))
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw bound.cause() instanceof IOException refused
                    ? refused
                    : new IOException(bound.cause());
        }
        listeners.add(bound.channel());
        if (bound.channel().localAddress() instanceof InetSocketAddress address) {
            addresses.add(address);
        }
    }

    /** Called on the event loop of {@code connection}. */
    void accept(Channel connection, Port port) {
        connections.add(connection);
        ChannelFuture _ = connection.closeFuture().addListener(_ -> connections.remove(connection));
        if (draining || exceedsConnectionLimit()) {
            String reason = draining ? "the member is stopping" : "too many connections";
            refusals.onRejected(ClientConnection.addressOf(connection), null, reason);
            ChannelFuture _ = connection.close();
            return;
        }
        if (connection instanceof SocketChannel tcp) {
            ConnectionLimits.enableKeepalive(tcp);
        }
        ClientConnection client = new ClientConnection(connection, this);
        connection.pipeline().addLast(client.meter);
        if (client.meter.tryGrow(ConnectionMeter.SOCKET_BYTES)) {
            ProtocolDetector detector = new ProtocolDetector(client, port.plaintext(), port.tls());
            connection.pipeline().addLast(detector, new ConnectionErrorHandler(client));
            client.meter.include(detector);
        } else {
            client.reportRejection("no memory for the connection");
        }
    }

    private boolean exceedsConnectionLimit() {
        if (connections.size() <= settings.connectionsMax() || table.evictIdleOf(this)) {
            return false;
        }
        long now = System.nanoTime();
        long due = nextLimitWarningNanos.get();
        if (now - due >= 0
                && nextLimitWarningNanos.compareAndSet(due, now + LIMIT_WARNING_INTERVAL_NANOS)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "closing new client connections, because the limit of "
                            + settings.connectionsMax()
                            + " open connections is reached"
                            + (settings.connectionsMax() < FileDescriptorBudget.CLIENTS_MAX
                                    ? "; raise ulimit -n"
                                    : ""));
        }
        return true;
    }

    /** Returns the bound internet addresses, in the order in which they were bound. */
    public List<InetSocketAddress> addresses() {
        return List.copyOf(addresses);
    }

    /**
     * Stops accepting, and tells the clients to leave. Each connection closes when it has served
     * the requests that its client had sent by then.
     */
    public void startDraining() {
        draining = true;
        for (Channel listener : listeners) {
            ChannelFuture _ = listener.close().awaitUninterruptibly();
        }
        for (Channel connection : connections) {
            connection.pipeline().fireUserEventTriggered(ClientConnection.Event.DRAIN);
        }
    }

    /** Waits until all connections are closed, or {@code System.nanoTime()} passes the deadline. */
    public void awaitDrained(long deadlineNanos) {
        for (Channel connection : connections) {
            boolean _ =
                    connection
                            .closeFuture()
                            .awaitUninterruptibly(
                                    deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /** Closes the ports, and starts to close all connections without waiting for their requests. */
    @Override
    public void close() {
        if (!draining) {
            startDraining();
        }
        for (Channel connection : connections) {
            connection.eventLoop().execute(() -> NettyPlatform.closeSocket(connection));
        }
    }
}
