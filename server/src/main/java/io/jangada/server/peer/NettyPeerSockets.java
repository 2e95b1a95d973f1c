package io.jangada.server.peer;

import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.jangada.transport.Address;
import io.jangada.transport.PeerSockets;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/**
 * The peer transport's sockets on the Netty that also serves the clients, so that the process loads
 * and compiles only one. The event loops are the transport's own, so that clients cannot delay a
 * heartbeat.
 */
public final class NettyPeerSockets implements PeerSockets {
    private static final boolean EPOLL = Epoll.isAvailable();

    /** gRPC allows any rate of stream resets. A peer resets a stream only when it gives it up. */
    static final int RESETS_MAX = 1000;

    private static final int RESETS_WINDOW_SECONDS = 10;

    /**
     * Peers offer only HTTP/2. A tool such as curl offers both, and wants {@link PeerEndpoints}.
     */
    private static final ApplicationProtocolConfig SERVER_PROTOCOLS =
            protocols(ApplicationProtocolNames.HTTP_1_1, ApplicationProtocolNames.HTTP_2);

    private static final ApplicationProtocolConfig CLIENT_PROTOCOLS =
            protocols(ApplicationProtocolNames.HTTP_2);

    static {
        // gRPC would otherwise create a second buffer pool, of another kind than Netty's default.
        System.getProperties().putIfAbsent("io.grpc.netty.useCustomAllocator", "false");
    }

    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(
                    EVENT_LOOP_COUNT,
                    new DefaultThreadFactory(THREAD_NAME, true),
                    EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());

    private final @Nullable PeerEndpoints endpoints;
    private final @Nullable UnverifiedConnections unverified;

    /** Creates sockets for a server that only calls its peers, as it does before it has joined. */
    public NettyPeerSockets() {
        this.endpoints = null;
        this.unverified = null;
    }

    public NettyPeerSockets(PeerEndpoints endpoints) {
        this.endpoints = endpoints;
        this.unverified = endpoints.newUnverifiedConnections();
    }

    @Override
    public ScheduledExecutorService nextEventLoop() {
        return loops.next();
    }

    @Override
    public boolean isInEventLoop(ScheduledExecutorService loop) {
        return ((EventLoop) loop).inEventLoop();
    }

    @Override
    public ServerBuilder<?> newServerBuilder(TransportSettings settings) {
        Address first = settings.listen().getFirst();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(bindAddress(first));
        settings.listen().stream()
                .skip(1)
                .map(NettyPeerSockets::bindAddress)
                .forEach(builder::addListenAddress);
        if (settings.listen().stream().allMatch(address -> address.socketPath() == null)) {
            builder.withChildOption(ChannelOption.TCP_NODELAY, true)
                    .withOption(ChannelOption.SO_REUSEADDR, true);
        } else {
            // Netty warns of TCP options on a Unix domain socket. For TCP, the two options above
            // are its defaults.
            builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
        }
        // gRPC asks the factory for one channel per address, in their order.
        Iterator<Address> unbound = settings.listen().iterator();
        PeerTls tls = settings.tls();
        if (first.tls() && tls != null) {
            ClientAuth clientAuth = tls.mutual() ? ClientAuth.REQUIRE : ClientAuth.NONE;
            builder.sslContext(
                    sslContext(
                            SslContextBuilder.forServer(tls.serves()).clientAuth(clientAuth),
                            tls,
                            SERVER_PROTOCOLS));
        }
        if (unverified != null) {
            builder.intercept(unverified);
        }
        PeerConnectionLimiter limiter =
                new PeerConnectionLimiter(settings.limits().connectionsMax());
        return builder.bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelFactory(
                        () -> newServerChannel(unbound.next(), limiter, first.tls() && tls != null))
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
                .flowControlWindow(WINDOW_BYTES);
    }

    private static SocketAddress bindAddress(Address address) {
        String path = address.socketPath();
        if (path == null) {
            return address.socket();
        }
        return EPOLL ? new DomainSocketAddress(path) : UnixDomainSocketAddress.of(path);
    }

    private ServerChannel newServerChannel(
            Address address, PeerConnectionLimiter limiter, boolean tls) {
        ServerChannel listener;
        if (address.socketPath() == null) {
            listener = EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        } else {
            listener =
                    EPOLL
                            ? new EpollServerDomainSocketChannel()
                            : new NioServerDomainSocketChannel();
        }
        var _ = listener.pipeline().addLast(limiter);
        // The connections of a Unix domain socket have no addresses that tell them apart.
        if (unverified != null && address.socketPath() == null) {
            listener.pipeline().addLast(unverified.newInstaller());
        }
        if (endpoints != null) {
            listener.pipeline().addLast(PeerProtocolDetector.newInstaller(endpoints, tls));
        }
        return listener;
    }

    @Override
    public ManagedChannelBuilder<?> newChannelBuilder(
            Address address,
            String target,
            @Nullable PeerTls tls,
            Duration connectTimeout,
            ScheduledExecutorService loop) {
        NettyChannelBuilder builder = address.socketPath() == null ? tcp(target) : unix(address);
        if (tls == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(
                    sslContext(
                            SslContextBuilder.forClient().keyManager(tls.asks()),
                            tls,
                            CLIENT_PROTOCOLS));
        }
        return builder.eventLoopGroup((EventLoop) loop)
                .withOption(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.toIntExact(connectTimeout.toMillis()))
                .flowControlWindow(WINDOW_BYTES);
    }

    private static NettyChannelBuilder tcp(String target) {
        return NettyChannelBuilder.forTarget(target)
                .channelType(EPOLL ? EpollSocketChannel.class : NioSocketChannel.class)
                .withOption(ChannelOption.TCP_NODELAY, true);
    }

    private static NettyChannelBuilder unix(Address address) {
        SocketAddress socket = bindAddress(address);
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(socket)
                        .channelType(
                                EPOLL
                                        ? EpollDomainSocketChannel.class
                                        : NioDomainSocketChannel.class,
                                socket.getClass());
        // Null removes the TCP options that gRPC sets, of which Netty would warn.
        return builder.withOption(ChannelOption.SO_KEEPALIVE, null)
                .withOption(EpollChannelOption.TCP_USER_TIMEOUT, null);
    }

    private static ApplicationProtocolConfig protocols(String... names) {
        return new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                names);
    }

    private static SslContext sslContext(
            SslContextBuilder builder, PeerTls tls, ApplicationProtocolConfig alpn) {
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK)
                    .applicationProtocolConfig(alpn)
                    .trustManager(tls.trust())
                    .protocols(tls.protocols())
                    .ciphers(tls.suites().isEmpty() ? null : tls.suites())
                    .sessionTimeout(TLS_SESSION_SECONDS)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException(
                    "cannot set up TLS for peer connections: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean shutdown(Duration timeout) {
        return loops.shutdownGracefully(0, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .awaitUninterruptibly(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
