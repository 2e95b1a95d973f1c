package io.jangada.frontend.tls;

import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_1_1;
import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_2;

import io.jangada.frontend.crypto.NativeCryptoProvider;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.transport.PeerTls;
import io.jangada.transport.RevocationWatch;
import io.jangada.transport.netty.JdkTlsHandlers;
import io.jangada.transport.netty.TlsHandlers;
import io.netty.handler.codec.http2.Http2SecurityUtil;

import java.lang.System.Logger.Level;

/** Creates the TLS handlers of one port: the JDK's TLS, on native cryptography. Thread-safe. */
public final class SslHandlerFactory {
    private static final System.Logger LOG = System.getLogger(SslHandlerFactory.class.getName());
    private static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";
    private static final String SERVER_NAME = "server_name";

    private SslHandlerFactory() {}

    private static TlsHandlers forPort(String name, PeerTls tls, String... applicationProtocols) {
        ignoreServerNames();
        LOG.log(Level.INFO, "TLS for the " + name + " port uses " + NativeCryptoProvider.install());
        RevocationWatch revocations =
                tls.trust() instanceof Trust files ? files::watch : RevocationWatch.NONE;
        return JdkTlsHandlers.forPort(tls.withRevocations(revocations), applicationProtocols);
    }

    /** By default, clients get the suites that HTTP/2 recommends. */
    public static TlsHandlers forClientPort(Tls tls) {
        var port =
                new PeerTls(
                        tls.identity(),
                        tls.identity(),
                        tls.trust(),
                        tls.mutual(),
                        tls.protocols(),
                        tls.suites().isEmpty() ? Http2SecurityUtil.CIPHERS : tls.suites(),
                        (_, _) -> false);
        return forPort("client", port, HTTP_2, HTTP_1_1);
    }

    /** Peers offer only HTTP/2. A tool such as curl offers both, and wants the HTTP/1 endpoints. */
    public static TlsHandlers forPeerPort(PeerTls tls) {
        return forPort("peer", tls, HTTP_1_1, HTTP_2);
    }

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
}
