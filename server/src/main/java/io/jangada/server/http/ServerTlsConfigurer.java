package io.jangada.server.http;

import io.jangada.tls.Tls;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;

import javax.net.ssl.SSLException;

/**
 * Configures TLS on the ports for clients. It uses the JDK's TLS engine, so that cipher suites have
 * the same names for clients and peers.
 */
public final class ServerTlsConfigurer {
    /**
     * A resumed session skips certificate validation, so a revoked certificate stays usable for
     * this long.
     */
    private static final long SESSION_TIMEOUT_SECONDS = 1;

    private static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";
    private static final String SERVER_NAME = "server_name";

    private ServerTlsConfigurer() {}

    /**
     * Makes the JDK's TLS servers in this process ignore the server name indication (SNI). The JDK
     * aborts a handshake whose name has an underscore, and a member has one certificate per port,
     * so it has no use for the name. The JDK reads the property at its first handshake as a server.
     */
    public static synchronized void ignoreServerNames() {
        String disabled = System.getProperty(DISABLED_EXTENSIONS, "");
        if (!disabled.contains(SERVER_NAME)) {
            System.setProperty(
                    DISABLED_EXTENSIONS,
                    disabled.isEmpty() ? SERVER_NAME : disabled + "," + SERVER_NAME);
        }
    }

    /** The default suites are those that HTTP/2 recommends, but any listed suite is served. */
    public static SslContext newContext(Tls tls) throws SSLException {
        return SslContextBuilder.forServer(tls.identity())
                .sslProvider(SslProvider.JDK)
                .trustManager(tls.trust())
                .clientAuth(tls.mutual() ? ClientAuth.REQUIRE : ClientAuth.NONE)
                .protocols(tls.protocols())
                .ciphers(
                        tls.suites().isEmpty() ? Http2SecurityUtil.CIPHERS : tls.suites(),
                        SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(
                        new ApplicationProtocolConfig(
                                ApplicationProtocolConfig.Protocol.ALPN,
                                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                                ApplicationProtocolNames.HTTP_2,
                                ApplicationProtocolNames.HTTP_1_1))
                .sessionTimeout(SESSION_TIMEOUT_SECONDS)
                .build();
    }
}
