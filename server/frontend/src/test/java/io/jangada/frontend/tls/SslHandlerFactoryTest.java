package io.jangada.frontend.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.crypto.NativeCryptoProvider;
import io.jangada.frontend.tls.TlsFiles.Kind;
import io.jangada.testing.frontend.OnBothTlsProviders;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.tls.pem.Authority;
import io.jangada.transport.netty.JdkTlsHandlers;
import io.jangada.transport.netty.TlsHandlers;
import io.jangada.transport.text.ExceptionMessages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.ImmediateExecutor;

import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/** The certificate rules, with and without native cryptography, with connections in memory. */
final class SslHandlerFactoryTest extends OnBothTlsProviders {
    private static final String ECDSA_GCM = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

    private final List<TlsPair> pairs = new ArrayList<>();
    private TlsFiles files;

    @BeforeEach
    void issueValidCertificates(@TempDir Path folder) throws Exception {
        files = new TlsFiles(folder);
    }

    @AfterEach
    void closeConnections() {
        pairs.forEach(TlsPair::close);
    }

    @ParameterizedTest
    @EnumSource(names = {"P256", "P384", "RSA"})
    void servesCommonKeys(Kind kind) throws Exception {
        files.issue("server", kind);
        Authority.Issued caller = files.issue("caller", kind);
        for (String version : Tls.PROTOCOLS) {
            files.protocols = List.of(version);
            assertServed(connect(dialer(), openPort()));
            TlsPair pair = assertServed(connect(dialer(), port()));
            assertThat(pair.client.tls().applicationProtocol()).isEqualTo("h2");
            assertThat(pair.server.tls().engine().getSession().getProtocol()).isEqualTo(version);
            assertThat(pair.server.tls().engine().getSession().getPeerCertificates())
                    .containsExactly(caller.certificate());
            pair.client.send(100_000);
            pair.deliver();
            assertThat(pair.server.receivedBytes).isEqualTo(100_001);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN_CA, is not signed by a trusted CA",
        "EXPIRED, expired at",
        "NOT_YET_VALID, is not valid before",
        "REVOKED, was revoked",
        "OTHER_COMMON_NAME, is not one of the allowed names",
        "CODE_SIGNING, extended key usage",
        "SIGNED_WITH_SHA1, SHA1withECDSA",
        "SIGNED_WITH_SHA224, SHA224withECDSA"
    })
    void bothEndsRefuseADefectiveCertificateAndSayWhy(Kind defect, String reason) throws Exception {
        for (String version : Tls.PROTOCOLS) {
            files.protocols = List.of(version);
            TlsHandlers port = port();
            TlsHandlers dialer = dialer();
            files.issue("caller", defect);
            TlsPair refused = connect(jdkClient(), port);
            assertRefuses(refused.server, reason);
            assertThat(refused.client.errors.getFirst())
                    .hasMessageFindingMatch("alert: .*certificate");
            files.issue("caller", Kind.P256);
            files.issue("server", defect);
            assertRefuses(connect(dialer, port).client, reason);
            files.issue("server", Kind.P256);
            assertServed(connect(dialer, port));
        }
    }

    @Test
    void refusesACallerWithoutACertificateEveryTime() throws Exception {
        TlsHandlers port = port();
        SslContext anonymous = jdkBuilder().build();
        for (int attempt = 0; attempt < 2; attempt++) {
            TlsPair pair = connect(anonymous, port);
            assertThat(pair.server.receivedBytes).isZero();
            assertThat(pair.client.errors.getFirst()).hasMessageContaining("certificate_required");
            assertThat(ExceptionMessages.describe(pair.server.tls().handshakeFuture().cause()))
                    .matches(".*Empty client certificate chain");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db.example.org",
                "db.example.org.",
                "etcd_1",
                "etcd_1.a_b",
                "127.0.0.1",
                "::1"
            })
    void dialerVerifiesTheHost(String name) throws Exception {
        files.host = name;
        TlsHandlers dialer = dialer();
        for (int attempt = 0; attempt < 2; attempt++) {
            assertRefuses(connect(dialer, port()).client, "no subject alternative name");
        }
        files.authority
                .issue(
                        new Authority.Subject("db", List.of(name), true),
                        files.now,
                        files.now.plusSeconds(3600))
                .write(files.file("server.crt"), files.file("server.key"));
        for (String version : Tls.PROTOCOLS) {
            files.protocols = List.of(version);
            assertServed(connect(dialer(), openPort()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"P521", "ED25519", "NO_SIGNATURE_USAGE"})
    void reloadsAnotherKindOfKey(Kind kind) throws Exception {
        TlsHandlers port = openPort();
        TlsHandlers dialer = dialer();
        TlsPair old = assertServed(connect(dialer, port));
        files.issue("server", kind);
        files.issue("caller", kind);
        assertServed(connect(dialer, port));
        files.issue("server", Kind.P256);
        files.issue("caller", Kind.P256);
        assertServed(connect(dialer, port));
        old.client.send(1);
        old.deliver();
        assertThat(old.server.receivedBytes).isEqualTo(2);
    }

    @Test
    void smallWritesOfOneFlushShareARecord() throws Exception {
        TlsPair pair = assertServed(connect(dialer(), openPort()));
        for (int i = 0; i < 99; i++) {
            var _ = pair.server.channel.write(Unpooled.wrappedBuffer(new byte[100]));
        }
        pair.server.send(100);
        ByteBuf record = (ByteBuf) pair.server.channel.outboundMessages().element();
        assertThat(record.getUnsignedShort(3)).as("its length").isGreaterThan(10_000);
    }

    /** This is how curl refuses a server's certificate. */
    @Test
    void failsOnAnUnencryptedAlert() throws Exception {
        TlsPair.End server = new TlsPair.End(openPort().newAcceptor(ImmediateExecutor.INSTANCE));
        TlsPair.End client = new TlsPair.End(handler(jdkClient()));
        assertThat(client.deliverTo(server)).isTrue();
        server.channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {21, 3, 3, 0, 2, 2, 48}));
        assertThat(server.tls().handshakeFuture().cause()).isInstanceOf(SSLException.class);
        server.channel.finishAndReleaseAll();
        client.channel.finishAndReleaseAll();
    }

    @Test
    void partialRecordStaysInTheHandlerWhereItIsCharged() throws Exception {
        TlsPair pair = assertServed(connect(dialer(), openPort()));
        pair.client.send(1000);
        ByteBuf partial = pair.client.channel.<ByteBuf>readOutbound().writerIndex(500);
        pair.server.channel.writeInbound(partial);
        assertThat(partial.readableBytes()).isEqualTo(500);
    }

    /** Like Go's clients, this one presents its certificate only if the server names its CA. */
    @Test
    void namesAReloadedAuthorityToClients() throws Exception {
        TlsHandlers port = port();
        files.authority = Authority.create("next", files.now.plusSeconds(7200));
        files.authority.own().write(files.file("ca.crt"), files.file("ca.key"));
        Authority.Issued caller = files.issue("caller", Kind.P256);
        assertServed(
                connect(jdkBuilder().keyManager(caller.key(), caller.certificate()).build(), port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void revokedClientCannotGoOnResuming(String version) throws Exception {
        files.protocols = List.of(version);
        TlsHandlers port = port();
        SslContext client = jdkClient();
        TlsPair first = assertServed(connect(client, port));
        assertThat(first.server.tls().engine().getSession().getSessionContext().getSessionTimeout())
                .isOne();
        first.close(); // An embedded channel must not be closed by another thread.
        files.authority.revoke(
                files.file("crl"), List.of(files.tls("caller").identity().certificate()));
        assertThat(connect(client, port).server.receivedBytes).isZero();
    }

    @Test
    void refusesRenegotiation() throws Exception {
        files.protocols = List.of("TLSv1.2");
        TlsPair pair = assertServed(connect(jdkClient(), port()));
        var again = pair.client.tls().renegotiate();
        pair.deliver();
        assertThat(again.isSuccess()).isFalse();
        assertThat(pair.server.errors).isNotEmpty();
    }

    @Test
    void servesOnlyTheListedVersionsAndSuites() throws Exception {
        SslContext old =
                jdkBuilder()
                        .keyManager(files.tls("caller").identity())
                        .protocols("TLSv1.2")
                        .ciphers(List.of(ECDSA_GCM))
                        .build();
        files.suites = List.of("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384");
        assertThat(connect(old, openPort()).isServed()).isFalse();
        files.suites = List.of("TLS_AES_128_GCM_SHA256");
        assertThat(connect(old, openPort()).isServed()).isFalse();
        assertServed(connect(jdkClient(), openPort()));
        files.suites = List.of(ECDSA_GCM);
        assertServed(connect(old, openPort()));
        files.suites = List.of();
        assertThat(connect(old, openPort()).server.tls().engine().getEnabledCipherSuites())
                .noneMatch(suite -> suite.startsWith("TLS_RSA_"));
        files.protocols = List.of("TLSv1.3");
        assertThat(connect(old, openPort()).isServed()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "P256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "RSA, " + ECDSA_GCM,
        "RSA, TLS_AES_256_GCM_SHA384"
    })
    void servesTls13WhenNoSuiteOfTls12FitsTheKey(Kind kind, String suite) throws Exception {
        files.issue("server", kind);
        files.issue("caller", kind);
        files.suites = List.of("TLS_AES_128_GCM_SHA256", suite);
        assertServed(connect(dialer(), openPort()));
        files.protocols = List.of("TLSv1.2");
        files.suites = List.of(kind == Kind.RSA ? ECDSA_GCM : suite);
        assertThat(connect(jdkClient(), openPort()).isServed()).isFalse();
    }

    /** OpenSSL and kubeadm write keys as SEC 1 and PKCS #1. */
    @ParameterizedTest
    @EnumSource(names = {"P256", "RSA"})
    void servesKeysInTraditionalFormats(Kind kind) throws Exception {
        PrivateKeyInfo key =
                PrivateKeyInfo.getInstance(files.issue("server", kind).key().getEncoded());
        ASN1Encodable bare = key.parsePrivateKey();
        if (kind == Kind.P256) {
            bare =
                    new ECPrivateKey(
                            256,
                            ECPrivateKey.getInstance(bare).getKey(),
                            key.getPrivateKeyAlgorithm().getParameters());
        }
        try (PemWriter pem = new PemWriter(Files.newBufferedWriter(files.file("server.key")))) {
            String type = kind == Kind.RSA ? "RSA PRIVATE KEY" : "EC PRIVATE KEY";
            pem.writeObject(new PemObject(type, bare.toASN1Primitive().getEncoded()));
        }
        assertServed(connect(dialer(), openPort()));
    }

    @ParameterizedTest
    @CsvSource({"true, http/1.1", "false, h2"})
    void eachPortPrefersItsOwnProtocol(boolean peerPort, String expected) throws Exception {
        SslHandler curl = offering("h2", "http/1.1");
        TlsHandlers port = peerPort ? port() : SslHandlerFactory.forClientPort(files.tls("server"));
        assertServed(connect(curl, port));
        assertThat(curl.engine().getApplicationProtocol()).isEqualTo(expected);
    }

    @Test
    void installsNativeCryptographyUnlessItIsSwitchedOff() throws Exception {
        port();
        assertThat(Security.getProviders()[0].getName().equals(NativeCryptoProvider.NAME))
                .isEqualTo(nativeTls);
    }

    private static TlsPair assertServed(TlsPair pair) {
        pair.assertServed();
        return pair;
    }

    private void assertRefuses(TlsPair.End end, String reason) {
        Throwable failure = end.tls().handshakeFuture().cause();
        assertThat(failure)
                .isInstanceOf(SSLHandshakeException.class)
                .hasCauseInstanceOf(CertificateException.class);
        assertThat(ExceptionMessages.describe(failure)).contains(reason);
        assertThat(end.receivedBytes).isZero();
    }

    /** Each call has another port number, so that the JDK does not resume a session. */
    private TlsPair connect(TlsHandlers dialer, TlsHandlers port) {
        return connect(
                dialer.newHandler(
                        ByteBufAllocator.DEFAULT,
                        files.host,
                        pairs.size(),
                        ImmediateExecutor.INSTANCE),
                port);
    }

    private TlsPair connect(SslContext client, TlsHandlers port) {
        return connect(handler(client), port);
    }

    private TlsPair connect(SslHandler caller, TlsHandlers port) {
        pairs.add(new TlsPair(caller, port));
        return pairs.getLast();
    }

    private SslHandler offering(String... applicationProtocols) throws IOException {
        SslHandler client = handler(jdkClient());
        SSLParameters parameters = client.engine().getSSLParameters();
        parameters.setApplicationProtocols(applicationProtocols);
        client.engine().setSSLParameters(parameters);
        return client;
    }

    private SslHandler handler(SslContext client) {
        return client.newHandler(ByteBufAllocator.DEFAULT, files.host, 1);
    }

    private static SslContextBuilder jdkBuilder() {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(Trust.insecureTrustAll());
    }

    private SslContext jdkClient() throws IOException {
        return jdkBuilder().keyManager(files.tls("caller").identity()).build();
    }

    /** Returns a port that asks for no certificate. */
    private TlsHandlers openPort() throws IOException {
        files.mutual = false;
        return SslHandlerFactory.forPeerPort(files.peerTls("server"));
    }

    private TlsHandlers port() throws IOException {
        files.mutual = true;
        return SslHandlerFactory.forPeerPort(files.peerTls("server"));
    }

    private TlsHandlers dialer() throws IOException {
        return JdkTlsHandlers.forCaller(files.peerTls("caller"));
    }
}
