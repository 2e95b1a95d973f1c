package io.jangada.frontend.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.tls.TlsFiles.Kind;
import io.jangada.tls.Authority;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ImmediateExecutor;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import javax.net.ssl.SSLParameters;

/**
 * By default, a handshake that either provider accepts succeeds at the first attempt. The metrics
 * port is a client port.
 */
@Tag("long")
final class HandshakeCompatibilityTest {
    private static final List<TlsRole> PORTS = List.of(TlsRole.CLIENT_PORT, TlsRole.PEER_PORT);

    private final TlsFiles files;

    HandshakeCompatibilityTest(@TempDir Path folder) throws Exception {
        files = new TlsFiles(folder);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_ANY,
            names = {"P\\d+", "RSA.*", "ED\\d+", "ED25519_ISSUER", "NO_SIG.*", "SIGNED_WITH.*"})
    void portsAcceptTheCertificate(Kind kind) throws Exception {
        Authority.Issued caller = files.issue("caller", kind);
        SslContextBuilder client = client(SslProvider.JDK);
        if (kind == Kind.RSA_PSS) {
            client.keyManager(caller.key(), caller.certificate()); // No member can have this key.
        } else {
            client.keyManager(files.tls("caller").identity());
        }
        for (TlsRole role : PORTS) {
            SslHandlerFactory port = port(role, true);
            for (String version : Tls.PROTOCOLS) {
                assertServed(offeringHttp2(client.protocols(version)), port, false);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_ANY,
            names = {
                "P\\d+",
                "RSA(?!_PSS).*",
                "ED\\d+",
                "ED25519_ISSUER",
                "NO_SIG.*",
                "SIGNED_WITH.*"
            })
    void portPresentsAndDialerAcceptsTheCertificate(Kind kind) throws Exception {
        files.issue("server", kind);
        for (String version : Tls.PROTOCOLS) {
            files.protocols = List.of(version);
            for (boolean mutual : List.of(false, true)) {
                try (TlsPair pair = new TlsPair(dial(), port(TlsRole.PEER_PORT, mutual))) {
                    pair.assertServed();
                }
            }
        }
    }

    @Test
    void dialerChecksTheHostOfACertificateSignedWithSha224() throws Exception {
        files.issue("server", Kind.SIGNED_WITH_SHA224);
        files.host = "other.example";
        try (TlsPair pair = new TlsPair(dial(), port(TlsRole.PEER_PORT, true))) {
            assertThat(pair.client.errors.getFirst())
                    .hasMessageContaining("No subject alternative");
        }
    }

    /** An empty column leaves the client's default. */
    @ParameterizedTest
    @CsvSource({
        "P256, TLSv1.3, x448, '', ''",
        "RSA, TLSv1.2, x448, '', ''",
        "P256, TLSv1.2, secp256r1, ecdsa_sha224, ''",
        "RSA, TLSv1.2, x25519, rsa_sha224, ''",
        "P256, TLSv1.2, secp256r1, '', TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384",
        "RSA, TLSv1.2, x25519, '', TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384"
    })
    void portsAcceptAHelloThatNeedsTheJdk(
            Kind key, String version, String group, String signature, String suite)
            throws Exception {
        files.issue("server", key);
        files.issue("caller", key);
        files.suites = suite.isEmpty() ? List.of() : List.of(suite);
        for (TlsRole role : PORTS) {
            for (boolean mutual : List.of(false, true)) {
                SslHandler client =
                        offeringHttp2(
                                client(SslProvider.JDK)
                                        .keyManager(files.tls("caller").identity())
                                        .protocols(version)
                                        .ciphers(suite.isEmpty() ? null : files.suites));
                SSLParameters parameters = client.engine().getSSLParameters();
                parameters.setNamedGroups(new String[] {group});
                if (!signature.isEmpty()) {
                    parameters.setSignatureSchemes(new String[] {signature});
                }
                client.engine().setSSLParameters(parameters);
                assertServed(client, port(role, mutual), false);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"P256, TLSv1.3, X25519MLKEM768", "RSA, TLSv1.3, X25519MLKEM768"})
    void portsAcceptAHelloThatNeedsBoringSsl(Kind key, String version, String group)
            throws Exception {
        files.issue("server", key);
        for (TlsRole role : PORTS) {
            for (boolean mutual : List.of(false, true)) {
                SslHandler client =
                        client(SslProvider.OPENSSL)
                                .keyManager(files.tls("caller").identity())
                                .protocols(version)
                                .option(OpenSslContextOption.GROUPS, new String[] {group})
                                .build()
                                .newHandler(ByteBufAllocator.DEFAULT);
                assertServed(client, port(role, mutual), true);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsAHelloThatArrivesInPieces(boolean mutual) throws Exception {
        SslHandler caller =
                client(SslProvider.OPENSSL)
                        .keyManager(files.tls("caller").identity())
                        .option(OpenSslContextOption.GROUPS, new String[] {"X25519MLKEM768"})
                        .protocols("TLSv1.3")
                        .build()
                        .newHandler(ByteBufAllocator.DEFAULT);
        TlsPair.End client = new TlsPair.End(caller);
        TlsPair.End server = new TlsPair.End(port(TlsRole.CLIENT_PORT, mutual).newAcceptor());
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
    void failuresDoNotChangeTheProvider(boolean mutual) throws Exception {
        files.protocols = List.of("TLSv1.3");
        SslHandlerFactory port = port(TlsRole.CLIENT_PORT, mutual);
        SslHandler old = offeringHttp2(client(SslProvider.JDK).protocols("TLSv1.2"));
        try (TlsPair refused = new TlsPair(old, port)) {
            assertThat(refused.client.errors.getFirst()).hasMessageContaining("protocol_version");
        }
        assertServed(dial(), port, !mutual);
    }

    private static void assertServed(SslHandler client, SslHandlerFactory port, boolean natively) {
        TlsPair pair = new TlsPair(client, port);
        try (pair) {
            pair.assertServed();
            assertThat(pair.server.isNative()).as("native").isEqualTo(natively);
        }
        assertThat(ReferenceCountUtil.refCnt(pair.server.tls().engine())).isNotPositive();
    }

    private static SslContextBuilder client(SslProvider provider) {
        return SslContextBuilder.forClient()
                .sslProvider(provider)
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
        return SslHandlerFactory.forPeerDialer(files.peerTls("caller"))
                .newHandler(ByteBufAllocator.DEFAULT, files.host, 1, ImmediateExecutor.INSTANCE);
    }

    private SslHandlerFactory port(TlsRole role, boolean mutual) throws IOException {
        files.mutual = mutual;
        return role == TlsRole.CLIENT_PORT
                ? SslHandlerFactory.forClientPort(files.tls("server"))
                : SslHandlerFactory.forPeerPort(files.peerTls("server"));
    }
}
