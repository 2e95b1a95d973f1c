package io.jangada.frontend.tls;

import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_1_1;
import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_2;

import io.jangada.tls.Tls;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;

import java.util.List;

import javax.net.ssl.KeyManagerFactory;

/** The ends of TLS connections that a member has. */
enum TlsRole {
    CLIENT_PORT("the client port"),
    PEER_PORT("the peer port"),
    PEER_DIALER("connections to peers");

    final String description;

    TlsRole(String description) {
        this.description = description;
    }

    /** Returns a builder with the settings that do not depend on the TLS provider. */
    SslContextBuilder newBuilder(Tls tls, KeyManagerFactory keys) {
        SslContextBuilder builder =
                this == PEER_DIALER
                        ? SslContextBuilder.forClient()
                                .keyManager(keys)
                                .endpointIdentificationAlgorithm("HTTPS")
                        : SslContextBuilder.forServer(keys)
                                .clientAuth(tls.mutual() ? ClientAuth.REQUIRE : ClientAuth.NONE);
        return builder.protocols(tls.protocols())
                .applicationProtocolConfig(
                        new ApplicationProtocolConfig(
                                ApplicationProtocolConfig.Protocol.ALPN,
                                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                                applicationProtocols()));
    }

    /** Peers offer only HTTP/2. A tool such as curl offers both, and wants the HTTP/1 endpoints. */
    private List<String> applicationProtocols() {
        return switch (this) {
            case CLIENT_PORT -> List.of(HTTP_2, HTTP_1_1);
            case PEER_PORT -> List.of(HTTP_1_1, HTTP_2);
            case PEER_DIALER -> List.of(HTTP_2);
        };
    }
}
