package io.jangada.transport.internal.socket;

import io.grpc.CompressorRegistry;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.protocol.PeerProtocol;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The timeouts and limits of peer connections, and the settings of gRPC that apply them. */
public final class GrpcSockets {
    /** The idle time before a keep-alive ping. gRPC raises anything lower to this. */
    public static final long PING_SECONDS = 10;

    public static final long HANDSHAKE_TIMEOUT_SECONDS = 5;
    public static final long PING_TIMEOUT_SECONDS = 3;
    public static final int HEADER_BYTES_MAX = PeerProtocol.INITIAL_CLUSTER_BYTES_MAX * 2;

    public static final int SEED_RESPONSE_BYTES_MAX = 4 << 20;

    private GrpcSockets() {}

    /** Returns the certificate of the other end, or null if it has shown none. */
    public static @Nullable X509Certificate certificateOf(@Nullable SSLSession session) {
        try {
            return session == null ? null : (X509Certificate) session.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    /** Returns null for a plaintext address. */
    public static @Nullable PeerTls tlsFor(Address address, @Nullable PeerTls tls) {
        if (address.tls() && tls == null) {
            throw new IllegalStateException(
                    "the address "
                            + address
                            + " requires TLS, but no peer certificates are configured");
        }
        return address.tls() ? tls : null;
    }

    /** Adds the limits and timeouts that the peer port and the client port share. */
    static ServerBuilder<?> harden(ServerBuilder<?> builder) {
        GrpcLogThrottle.install(builder.getClass().getPackageName());
        return builder.directExecutor()
                .maxInboundMetadataSize(HEADER_BYTES_MAX)
                .decompressorRegistry(DecompressorRegistry.emptyInstance())
                .compressorRegistry(CompressorRegistry.newEmptyInstance())
                .handshakeTimeout(HANDSHAKE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS);
    }

    /**
     * Configures a channel that runs on {@code loop}, so that all its work happens on one thread.
     */
    public static ManagedChannelBuilder<?> peerChannelBuilder(
            TransportSettings settings, Address address, ScheduledExecutorService loop) {
        return channelBuilder(address, settings.tls(), settings.limits().connectTimeout(), loop)
                .directExecutor()

                // Retries would buffer copies of sent messages outside the transport's limits.
                .disableRetry()
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns a basic channel builder for {@code address}, with TLS if the address requires it. */
    @SuppressWarnings("deprecation") // The alternative registers a resolver for the whole JVM.
    public static ManagedChannelBuilder<?> channelBuilder(
            Address address,
            @Nullable PeerTls tls,
            Duration connectTimeout,
            ScheduledExecutorService loop) {

        ManagedChannelBuilder<?> builder =
                ShadedPeerSockets.channelBuilder(
                        address, HostResolver.TARGET, tlsFor(address, tls), connectTimeout, loop);
        if (address.socketPath() == null) {
            builder.nameResolverFactory(HostResolver.factory(address));
        } else {
            builder.overrideAuthority(HostResolver.authority(address));
        }
        // Members connect directly, ignoring any web proxy in the environment.
        return builder.proxyDetector(ignored -> null).disableServiceConfigLookUp();
    }
}
