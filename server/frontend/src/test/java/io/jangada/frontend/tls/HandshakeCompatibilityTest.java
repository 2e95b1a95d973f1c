package io.jangada.frontend.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.tls.TlsFiles.Kind;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.tls.pem.Authority;
import io.jangada.transport.netty.JdkTlsHandlers;
import io.jangada.transport.netty.TlsHandlers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.ImmediateExecutor;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import javax.net.ssl.SSLParameters;

/** The certificates that etcd accepts work on every port. The metrics port is a client port. */
@Tag("long")
final class HandshakeCompatibilityTest {
    private enum Port {
        CLIENT,
        PEER
    }

    private final TlsFiles files;

    HandshakeCompatibilityTest(@TempDir Path folder) throws Exception {
        files = new TlsFiles(folder);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_ANY,
            names = {"P\\d+", "RSA(?!_PSS).*", "ED25519(_ISSUER)?", "NO_SIG.*"})
    void portsAcceptTheCertificate(Kind kind) throws Exception {
        files.issue("caller", kind);
        SslContextBuilder client = client().keyManager(files.tls("caller").identity());
        for (Port role : Port.values()) {
            TlsHandlers port = port(role, true);
            for (String version : Tls.PROTOCOLS) {
                assertServed(offeringHttp2(client.protocols(version)), port);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_ANY,
            names = {"P\\d+", "RSA(?!_PSS).*", "ED25519(_ISSUER)?", "NO_SIG.*"})
    void portPresentsAndDialerAcceptsTheCertificate(Kind kind) throws Exception {
        files.issue("server", kind);
        for (String version : Tls.PROTOCOLS) {
            files.protocols = List.of(version);
            for (boolean mutual : List.of(false, true)) {
                try (TlsPair pair = new TlsPair(dial(), port(Port.PEER, mutual))) {
                    pair.assertServed();
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RSA_PSS", "ED448"})
    void portsRefuseAKeyThatOnlyTheJdkAccepts(Kind kind) throws Exception {
        Authority.Issued caller = files.issue("caller", kind);
        SslContextBuilder client = client().keyManager(caller.key(), caller.certificate());
        for (Port role : Port.values()) {
            try (TlsPair pair = new TlsPair(offeringHttp2(client), port(role, true))) {
                assertThat(pair.server.errors.getFirst()).hasMessageContaining("is not RSA, P-256");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsAHelloThatArrivesInPieces(boolean mutual) throws Exception {
        SslHandler caller =
                client().keyManager(files.tls("caller").identity())
                        .protocols("TLSv1.3")
                        .build()
                        .newHandler(ByteBufAllocator.DEFAULT);
        TlsPair.End client = new TlsPair.End(caller);
        TlsPair.End server =
                new TlsPair.End(port(Port.CLIENT, mutual).newAcceptor(ImmediateExecutor.INSTANCE));
        ByteBuf hello = client.channel.readOutbound();
        ByteBuf records = TlsPair.toRecords(hello.skipBytes(5), 100);
        hello.release();
        while (records.isReadable()) {
            server.channel.writeInbound(records.readRetainedSlice(1));
        }
        try (TlsPair pair = new TlsPair(client, server)) {
            pair.assertServed();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void servesAfterRefusingAVersion(boolean mutual) throws Exception {
        files.protocols = List.of("TLSv1.3");
        TlsHandlers port = port(Port.CLIENT, mutual);
        SslHandler old = offeringHttp2(client().protocols("TLSv1.2"));
        try (TlsPair refused = new TlsPair(old, port)) {
            assertThat(refused.client.errors.getFirst()).hasMessageContaining("protocol_version");
        }
        assertServed(dial(), port);
    }

    private static void assertServed(SslHandler client, TlsHandlers port) {
        try (TlsPair pair = new TlsPair(client, port)) {
            pair.assertServed();
        }
    }

    private static SslContextBuilder client() {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .endpointIdentificationAlgorithm(null)
                .trustManager(Trust.insecureTrustAll());
    }

    /** As gRPC's clients do. */
    private static SslHandler offeringHttp2(SslContextBuilder builder) throws IOException {
        SslHandler client = builder.build().newHandler(ByteBufAllocator.DEFAULT);
        SSLParameters parameters = client.engine().getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        client.engine().setSSLParameters(parameters);
        return client;
    }

    private SslHandler dial() throws IOException {
        return JdkTlsHandlers.forCaller(files.peerTls("caller"))
                .newHandler(ByteBufAllocator.DEFAULT, files.host, 1, ImmediateExecutor.INSTANCE);
    }

    private TlsHandlers port(Port role, boolean mutual) throws IOException {
        files.mutual = mutual;
        return role == Port.CLIENT
                ? SslHandlerFactory.forClientPort(files.tls("server"))
                : SslHandlerFactory.forPeerPort(files.peerTls("server"));
    }
}
