package io.jangada.client;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.jangada.client.internal.ClientTlsConfig;
import io.jangada.client.internal.Endpoint;

import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Creates the gRPC channel to one endpoint. The channel connects on first use. */
final class ChannelFactory {

    /** The keepalive interval. Servers reject more than one ping in 5 s. */
    private static final long PING_SECONDS = 10;

    private static final long PING_TIMEOUT_SECONDS = 6;

    private ChannelFactory() {}

    static ManagedChannel open(
            Endpoint endpoint, ClientTlsConfig tls, Duration connectTimeout, String userAgent) {
        String path = endpoint.socketPath();
        NettyChannelBuilder builder = path == null ? tcp(endpoint) : unix(path);
        builder.overrideAuthority(endpoint.authority());
        // A member that cannot serve refuses the streams of an unnamed Java client without a
        // status.
        builder.userAgent(userAgent);
        if (tls.isEnabledFor(endpoint)) {
            builder.sslContext(tls.context());
        } else {
            builder.usePlaintext();
        }
        return builder.withOption(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .disableServiceConfigLookUp()
                .proxyDetector(ignored -> null)
                .build();
    }

    @SuppressWarnings("deprecation") // The alternative registers a resolver for the whole JVM.
    private static NettyChannelBuilder tcp(Endpoint endpoint) {
        return NettyChannelBuilder.forTarget(EndpointResolver.TARGET)
                .nameResolverFactory(EndpointResolver.factory(endpoint));
    }

    private static NettyChannelBuilder unix(String path) {
        return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(path))
                .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                .eventLoopGroup(UnixLoop.GROUP)
                // Null removes the TCP options that gRPC sets, of which Netty would warn.
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .withOption(EpollChannelOption.TCP_USER_TIMEOUT, null);
    }

    /** One daemon thread for all Unix domain sockets; gRPC's shared threads serve only TCP. */
    private static final class UnixLoop {
        static final EventLoopGroup GROUP =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("jangada-client-unix", true),
                        NioIoHandler.newFactory());
    }
}
