package io.jangada.transport;

import io.grpc.CompressorRegistry;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.Iterator;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Configures the gRPC servers, channels and event loops of the transport. No other class deals with
 * sockets.
 */
final class GrpcSockets {
    /** The prefix of the event loops' names. */
    static final String THREAD_NAME = "jangada-peer";

    /**
     * NIO is the fallback. It wakes its selector twice for each external wake-up, which doubles the
     * iterations of an idle event loop.
     */
    private static final boolean EPOLL = NettyPlatform.isEpollAvailable();

    private static final int EVENT_LOOP_COUNT = ConnectionType.values().length;
    private static final int WINDOW_BYTES = 4 << 20;

    /** The idle time before a keep-alive ping. gRPC allows no less than 10 s on the client side. */
    private static final long PING_SERVER_SECONDS = 5;

    private static final long PING_CLIENT_SECONDS = 10;
    private static final long PING_TIMEOUT_SECONDS = 3;

    private GrpcSockets() {}

    /**
     * Creates the event loops for all of a member's connections. There is one for each connection
     * type, so that writing a snapshot chunk does not delay other frames.
     */
    @SuppressWarnings("deprecation") // Older versions of gRPC lack the replacement.
    static EventLoopGroup newEventLoops() {
        ThreadFactory threads = new DefaultThreadFactory(THREAD_NAME, true);
        if (EPOLL) {
            // A conditional expression would link to a superclass that older versions lack.
            return new EpollEventLoopGroup(EVENT_LOOP_COUNT, threads);
        }
        return new NioEventLoopGroup(EVENT_LOOP_COUNT, threads);
    }

    static ServerBuilder<?> serverBuilder(TransportSettings settings, EventLoopGroup loops) {
        Address first = settings.listen().getFirst();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(bindAddress(first));
        settings.listen().stream()
                .skip(1)
                .map(GrpcSockets::bindAddress)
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
            builder.sslContext(tls.serverContext());
        }
        PeerConnectionLimiter limiter =
                new PeerConnectionLimiter(settings.limits().connectionsMax());
        return builder.bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelFactory(() -> newServerChannel(unbound.next(), limiter))
                .directExecutor()
                .maxInboundMessageSize(settings.limits().messageBytesMax())
                .maxInboundMetadataSize(TransportSettings.INITIAL_CLUSTER_BYTES_MAX * 2)
                .maxConcurrentCallsPerConnection(ConnectionType.values().length)
                .flowControlWindow(WINDOW_BYTES)
                .decompressorRegistry(DecompressorRegistry.emptyInstance())
                .compressorRegistry(CompressorRegistry.newEmptyInstance())
                .handshakeTimeout(PING_SERVER_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(PING_CLIENT_SECONDS, TimeUnit.SECONDS)
                .keepAliveTime(PING_SERVER_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS);
    }

    private static SocketAddress bindAddress(Address address) {
        String path = address.socketPath();
        if (path == null) {
            return address.socket();
        }
        return EPOLL ? new DomainSocketAddress(path) : UnixDomainSocketAddress.of(path);
    }

    private static ServerChannel newServerChannel(Address address, PeerConnectionLimiter limiter) {
        ServerChannel listener;
        if (address.socketPath() == null) {
            listener = EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        } else {
            listener =
                    EPOLL
                            ? new EpollServerDomainSocketChannel()
                            : NioUnixSockets.newServerChannel();
        }
        ChannelPipeline unused = listener.pipeline().addLast(limiter);
        return listener;
    }

    /**
     * Configures a channel that runs on {@code loop}, so that all its work happens on one thread.
     */
    static ManagedChannelBuilder<?> peerChannelBuilder(
            TransportSettings settings, Address address, EventLoop loop) {
        int connectMillis = Math.toIntExact(settings.limits().connectTimeout().toMillis());
        NettyChannelBuilder builder = channelBuilder(address, settings.tls());
        if (address.socketPath() == null) {
            builder.channelType(EPOLL ? EpollSocketChannel.class : NioSocketChannel.class)
                    .withOption(ChannelOption.TCP_NODELAY, true);
        }
        return builder.eventLoopGroup(loop)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
                .directExecutor()
                .maxInboundMessageSize(PeerProtocol.BATCH_HEADER_BYTES)
                .flowControlWindow(WINDOW_BYTES)
                // Retries would buffer copies of sent messages outside the transport's limits.
                .disableRetry()
                .disableServiceConfigLookUp()
                // Members connect directly, ignoring any web proxy in the environment.
                .proxyDetector(ignored -> null)
                .keepAliveTime(PING_CLIENT_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns a basic channel builder for {@code address}, with TLS if the address requires it. */
    static NettyChannelBuilder channelBuilder(Address address, @Nullable PeerTls tls) {
        NettyChannelBuilder builder = address.socketPath() == null ? tcp(address) : unix(address);
        if (!address.tls()) {
            return builder.usePlaintext();
        }
        if (tls == null) {
            throw new IllegalStateException(
                    "the address "
                            + address
                            + " requires TLS, but no peer certificates are configured");
        }
        return builder.sslContext(tls.clientContext());
    }

    @SuppressWarnings("deprecation") // The alternative registers a resolver for the whole JVM.
    private static NettyChannelBuilder tcp(Address address) {
        return NettyChannelBuilder.forTarget(HostResolver.TARGET)
                .nameResolverFactory(HostResolver.factory(address));
    }

    private static NettyChannelBuilder unix(Address address) {
        SocketAddress socket = bindAddress(address);
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(socket)
                        .overrideAuthority(address.authority())
                        .eventLoopGroup(UnixLoops.GROUP)
                        .channelType(
                                EPOLL
                                        ? EpollDomainSocketChannel.class
                                        : NioUnixSockets.channelType(),
                                socket.getClass());
        // Null removes the TCP options that gRPC sets, of which Netty would warn.
        return builder.withOption(ChannelOption.SO_KEEPALIVE, null)
                .withOption(EpollChannelOption.TCP_USER_TIMEOUT, null);
    }

    /** A class of its own, so that TCP works with a version of gRPC that lacks these channels. */
    private static final class NioUnixSockets {
        static ServerChannel newServerChannel() {
            return new NioServerDomainSocketChannel();
        }

        static Class<? extends Channel> channelType() {
            return NioDomainSocketChannel.class;
        }
    }

    /** For a Unix domain socket outside a transport; gRPC's shared threads serve only TCP. */
    private static final class UnixLoops {
        static final EventLoopGroup GROUP = newEventLoops();
    }
}
