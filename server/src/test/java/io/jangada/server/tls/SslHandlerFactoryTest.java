package io.jangada.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.jangada.raft.ServerId;
import io.jangada.server.memory.MemoryAccount;
import io.jangada.server.peer.NettyPeerSockets;
import io.jangada.server.peer.PeerEndpoints;
import io.jangada.server.support.OnBothTlsProviders;
import io.jangada.testing.Await;
import io.jangada.tls.Authority;
import io.jangada.tls.Demands;
import io.jangada.tls.Identity;
import io.jangada.tls.Names;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.TransportSettings;
import io.jangada.transport.internal.socket.SeedCalls;
import io.jangada.transport.internal.text.ExceptionMessages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ImmediateExecutor;

import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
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
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/**
 * The certificate rules on both providers, and the choice between them, with connections in memory.
 */
final class SslHandlerFactoryTest extends OnBothTlsProviders {
    private static final String ECDSA_GCM = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

    enum Kind {
        P256,
        P384,
        RSA,
        P521,
        ED25519,
        NO_SIGNATURE_USAGE,
        ED25519_CA,
        ED25519_ISSUER,
        UNKNOWN_CA,
        EXPIRED,
        NOT_YET_VALID,
        REVOKED,
        OTHER_COMMON_NAME,
        CODE_SIGNING
    }

    @TempDir private Path folder;
    private final Instant now = Instant.now();
    private final List<TlsPair> pairs = new ArrayList<>();
    private Authority authority = Authority.create("ours", now.plusSeconds(7200));
    private List<String> protocols = Tls.PROTOCOLS;
    private List<String> suites = List.of();
    private String host = "db.example";
    private long serial;

    @BeforeEach
    void issueValidCertificates() throws Exception {
        authority.own().write(file("ca.crt"), file("ca.key"));
        authority.revoke(file("crl"), List.of());
        issue("server", Kind.P256);
        issue("caller", Kind.P256);
    }

    @AfterEach
    void closingFreesEveryNativeEngine() {
        for (TlsPair pair : pairs) {
            pair.close();
            assertThat(ReferenceCountUtil.refCnt(pair.client.tls.engine())).isNotPositive();
            assertThat(ReferenceCountUtil.refCnt(pair.server.tls.engine())).isNotPositive();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"P256", "P384", "RSA"})
    void servesCommonKeys(Kind kind) throws Exception {
        issue("server", kind);
        Authority.Issued caller = issue("caller", kind);
        for (String version : Tls.PROTOCOLS) {
            protocols = List.of(version);
            TlsPair pair = assertServed(connect(dialer(), port()), nativeTls);
            assertThat(pair.client.isNative()).isEqualTo(nativeTls);
            assertThat(pair.client.tls.applicationProtocol()).isEqualTo("h2");
            assertThat(pair.server.tls.engine().getSession().getProtocol()).isEqualTo(version);
            assertThat(pair.server.tls.engine().getSession().getPeerCertificates())
                    .containsExactly(caller.certificate());
            pair.client.send(100_000);
            pair.deliver();
            assertThat(pair.server.receivedBytes).isEqualTo(100_001);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "UNKNOWN_CA, valid certification path",
        "EXPIRED, NotAfter",
        "NOT_YET_VALID, NotBefore",
        "REVOKED, was revoked",
        "OTHER_COMMON_NAME, is not one of the allowed names",
        "CODE_SIGNING, Extended key usage"
    })
    void bothEndsRefuseADefectiveCertificateAndSayWhy(Kind defect, String reason) throws Exception {
        for (String version : Tls.PROTOCOLS) {
            protocols = List.of(version);
            SslHandlerFactory port = port();
            SslHandlerFactory dialer = dialer();
            issue("caller", defect);
            TlsPair refused = connect(jdkClient(), port);
            assertRefuses(refused.server, reason);
            assertThat(refused.client.errors.getFirst())
                    .hasMessageFindingMatch("alert: .*certificate");
            issue("caller", Kind.P256);
            issue("server", defect);
            assertRefuses(connect(dialer, port).client, reason);
            issue("server", Kind.P256);
            assertThat(assertServed(connect(dialer, port), nativeTls).client.isNative())
                    .isEqualTo(nativeTls);
        }
    }

    @Test
    void refusesACallerWithoutACertificateEveryTime() throws Exception {
        SslHandlerFactory port = port();
        SslContext anonymous = jdkBuilder().build();
        for (int attempt = 0; attempt < 2; attempt++) {
            TlsPair pair = connect(anonymous, port);
            assertThat(pair.server.receivedBytes).isZero();
            assertThat(pair.client.errors.getFirst()).hasMessageContaining("certificate_required");
            assertThat(ExceptionMessages.describe(pair.server.tls.handshakeFuture().cause()))
                    .matches("peer did not return a certificate|.*Empty client certificate chain");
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
        host = name;
        SslHandlerFactory dialer = dialer();
        for (int attempt = 0; attempt < 2; attempt++) {
            assertRefuses(connect(dialer, port()).client, "No subject alternative");
        }
        authority
                .issue(new Authority.Subject("db", List.of(name), true), now, now.plusSeconds(3600))
                .write(file("server.crt"), file("server.key"));
        for (String version : Tls.PROTOCOLS) {
            protocols = List.of(version);
            assertServed(connect(dialer(), port()), nativeTls);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"P521", "ED25519", "NO_SIGNATURE_USAGE", "ED25519_ISSUER"})
    void reloadMovesToTheJdkAndBack(Kind kind) throws Exception {
        SslHandlerFactory port = port();
        SslHandlerFactory dialer = dialer();
        TlsPair old = assertServed(connect(dialer, port), nativeTls);
        issue("server", kind);
        issue("caller", kind);
        assertServed(connect(dialer, port), false);
        issue("server", Kind.P256);
        issue("caller", Kind.P256);
        assertServed(connect(dialer, port), nativeTls);
        old.client.send(1);
        old.deliver();
        assertThat(old.server.receivedBytes).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"P521", "ED25519", "NO_SIGNATURE_USAGE", "ED25519_ISSUER"})
    void otherSideThatNeedsTheJdkIsServedAtItsSecondAttempt(Kind kind) throws Exception {
        for (String version : Tls.PROTOCOLS) {
            protocols = List.of(version);
            for (String side : List.of("caller", "server")) {
                issue(side, kind);
                SslHandlerFactory port = port();
                SslHandlerFactory dialer = dialer();
                assertThat(connect(dialer, port).isServed())
                        .as("%s %s", version, side)
                        .isEqualTo(!nativeTls);
                assertServed(connect(dialer, port), false);
                issue(side, Kind.P256);
                assertServed(connect(handler(jdkClient()), "127.0.0.2", port), nativeTls);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"P521", "ED25519", "NO_SIGNATURE_USAGE", "ED25519_ISSUER"})
    void httpClientThatNeedsTheJdkIsServedAtOnce(Kind kind) throws Exception {
        for (String version : Tls.PROTOCOLS) {
            protocols = List.of(version);
            SslHandlerFactory port = SslHandlerFactory.forClientPort(tls("server"));
            issue("caller", kind);
            assertServed(connectClient(port, "127.0.0.1"), false);
            assertServed(connectClient(port, "127.0.0.1", "h2", "http/1.1"), false);
            issue("caller", Kind.P256);
            assertServed(connectClient(port, "127.0.0.1", "h2"), nativeTls);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"P521", "ED25519", "NO_SIGNATURE_USAGE", "ED25519_ISSUER"})
    void grpcClientThatNeedsTheJdkMovesThePortAlsoAfterAReload(Kind kind) throws Exception {
        SslHandlerFactory port = SslHandlerFactory.forClientPort(tls("server"));
        issue("caller", kind);
        assertThat(connectClient(port, "127.0.0.1", "h2").isServed()).isEqualTo(!nativeTls);

        // Neither a failure nor an ordinary certificate on the JDK affects other hosts.
        issue("caller", Kind.UNKNOWN_CA);
        assertThat(connectClient(port, "127.0.0.1", "h2").isServed()).isFalse();
        issue("caller", Kind.P256);
        assertServed(connectClient(port, "127.0.0.1", "h2"), false);
        assertServed(connectClient(port, "127.0.0.2", "h2"), nativeTls);

        issue("caller", kind);
        assertServed(connectClient(port, "127.0.0.1", "h2"), false);
        assertServed(connectClient(port, "127.0.0.2", "h2"), false);

        issue("server", Kind.P256);
        assertServed(connectClient(port, "127.0.0.3", "h2"), false);
    }

    @ParameterizedTest
    @EnumSource(names = {"P521", "ED25519_CA"})
    void unneededCertificateInAClientsBundleDoesNotMoveThePort(Kind kind) throws Exception {
        SslHandlerFactory port = SslHandlerFactory.forClientPort(tls("server"));
        issue("caller", Kind.ED25519);
        assertThat(connectClient(port, "127.0.0.1", "h2").isServed()).isEqualTo(!nativeTls);
        issue("caller", Kind.P256);
        issue("unneeded", kind);
        Files.write(
                file("caller.crt"),
                Files.readAllBytes(file("unneeded.crt")),
                StandardOpenOption.APPEND);

        TlsPair onJdk = assertServed(connectClient(port, "127.0.0.1", "h2"), false);

        assertThat(onJdk.server.tls.engine().getSession().getPeerCertificates()).hasSize(2);
        assertServed(connectClient(port, "127.0.0.2", "h2"), nativeTls);
    }

    @ParameterizedTest
    @CsvSource({"caller, ED25519", "server, ED25519", "caller, NO_SIGNATURE_USAGE", "server, P521"})
    void firstCallReachesAPeerAlthoughOneSideNeedsTheJdk(String side, Kind kind) throws Exception {
        host = "localhost";
        issue("server", Kind.P256);
        issue(side, kind);
        var settings =
                new TransportSettings(
                        new ServerId(1),
                        List.of(
                                new Address(
                                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                        true)),
                        new TreeMap<>(),
                        1,
                        1,
                        "a=1",
                        peerTls("server"),
                        TransportLimits.DEFAULT);
        var sockets =
                new NettyPeerSockets(
                        new PeerEndpoints(1, new MemoryAccount(16 << 20, "", System::nanoTime)));
        Server server =
                sockets.newServer(settings, ServerServiceDefinition.builder("none").build())
                        .start();
        try {
            Address seed =
                    Objects.requireNonNull(
                            Address.ofListener("https://localhost:" + server.getPort()));
            assertThatThrownBy(() ->
                            SeedCalls.fetchMembers(
                                    seed, peerTls("caller"), Await.TIMEOUT, NettyPeerSockets::new))
                    .hasMessageContaining("unknown method");
        } finally {
            server.shutdownNow().awaitTermination();
            sockets.shutdown(Await.TIMEOUT);
        }
    }

    @Test
    void smallWritesOfOneFlushShareARecord() throws Exception {
        TlsPair pair = assertServed(connect(dialer(), port()), nativeTls);
        for (int i = 0; i < 99; i++) {
            var _ = pair.server.channel.write(Unpooled.wrappedBuffer(new byte[100]));
        }
        pair.server.send(100);
        ByteBuf record = (ByteBuf) pair.server.channel.outboundMessages().element();
        assertThat(record.getUnsignedShort(3)).as("its length").isGreaterThan(10_000);
    }

    @Test
    void peerThatWasDownKeepsItsProvider() throws Exception {
        SslHandlerFactory dialer = dialer();
        SslHandler unconnected =
                dialer.newHandler(ByteBufAllocator.DEFAULT, host, 1, ImmediateExecutor.INSTANCE);
        EmbeddedChannel refused =
                new EmbeddedChannel(unconnected) {
                    @Override
                    public boolean isActive() {
                        return false;
                    }
                };
        refused.finishAndReleaseAll();
        assertThat(unconnected.handshakeFuture().cause()).isInstanceOf(SSLHandshakeException.class);
        assertThat(connect(dialer, port()).client.isNative()).isEqualTo(nativeTls);
    }

    /** This is how curl refuses a server's certificate. */
    @Test
    void explainsAnUnencryptedAlertAndKeepsTheProvider() throws Exception {
        SslHandlerFactory port = port();
        EmbeddedChannel accepted = new EmbeddedChannel();
        TlsPair.End server = new TlsPair.End(accepted, port.newHandler(accepted));
        TlsPair.End client = new TlsPair.End(new EmbeddedChannel(), handler(jdkClient()));
        assertThat(client.deliverTo(server)).isTrue();
        accepted.writeInbound(Unpooled.wrappedBuffer(new byte[] {21, 3, 3, 0, 2, 2, 48}));
        assertThat(ExceptionMessages.describe(server.tls.handshakeFuture().cause()))
                .matches(nativeTls ? ".*may have refused this member's certificate" : ".+");
        assertThat(ReferenceCountUtil.release(port.newHandler(accepted).engine()))
                .isEqualTo(nativeTls);
        accepted.finishAndReleaseAll();
        client.channel.finishAndReleaseAll();
    }

    @Test
    void partialRecordStaysInTheHandlerWhereItIsCharged() throws Exception {
        TlsPair pair = assertServed(connect(dialer(), port()), nativeTls);
        pair.client.send(1000);
        ByteBuf partial = pair.client.channel.<ByteBuf>readOutbound().writerIndex(500);
        pair.server.channel.writeInbound(partial);
        assertThat(partial.readableBytes()).isEqualTo(500);
    }

    @Test
    void remembersALimitedNumberOfHosts() throws Exception {
        TlsProviderSelector selector = new TlsProviderSelector(TlsRole.CLIENT_PORT, tls("server"));
        for (int i = 0; i <= TlsProviderSelector.JDK_HOSTS_MAX; i++) {
            selector.onNativeHandshakeFailed(
                    "host" + i, new SSLHandshakeException("OPENSSL_internal:WRONG_CURVE"));
        }
        assertThat(
                        ReferenceCountUtil.release(
                                selector.newEngine(ByteBufAllocator.DEFAULT, "host0", 1)))
                .isEqualTo(nativeTls);
        assertThat(
                        ReferenceCountUtil.release(
                                selector.newEngine(ByteBufAllocator.DEFAULT, "host1", 1)))
                .isFalse();
    }

    /** Like Go's clients, this one presents its certificate only if the server names its CA. */
    @Test
    void namesAReloadedAuthorityToClients() throws Exception {
        SslHandlerFactory port = port();
        authority = Authority.create("next", now.plusSeconds(7200));
        authority.own().write(file("ca.crt"), file("ca.key"));
        Authority.Issued caller = issue("caller", Kind.P256);
        assertServed(
                connect(jdkBuilder().keyManager(caller.key(), caller.certificate()).build(), port),
                nativeTls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void revokedClientCannotGoOnResuming(String version) throws Exception {
        protocols = List.of(version);
        SslHandlerFactory port = port();
        SslContext client = jdkClient();
        TlsPair first = assertServed(connect(client, port), nativeTls);
        if (nativeTls) {
            authority.revoke(file("crl"), List.of(tls("caller").identity().certificate()));
            assertRefuses(connect(client, port).server, "was revoked");
        } else {
            assertThat(
                            first.server
                                    .tls
                                    .engine()
                                    .getSession()
                                    .getSessionContext()
                                    .getSessionTimeout())
                    .isOne();
        }
    }

    @Test
    void servesOnlyTheListedVersionsAndSuites() throws Exception {
        SslContext old =
                jdkBuilder()
                        .keyManager(tls("caller").identity())
                        .protocols("TLSv1.2")
                        .ciphers(List.of(ECDSA_GCM))
                        .build();
        suites = List.of("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384");
        assertThat(connect(old, port()).isServed()).isFalse();
        suites = List.of("TLS_AES_128_GCM_SHA256");
        assertThat(connect(old, port()).isServed()).isFalse();
        assertServed(connect(jdkClient(), port()), nativeTls);
        suites = List.of(ECDSA_GCM);
        assertServed(connect(old, port()), nativeTls);
        suites = List.of(ECDSA_GCM, "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384");
        assertServed(connect(old, port()), false);
        suites = List.of();
        assertThat(connect(old, port()).server.tls.engine().getEnabledCipherSuites())
                .noneMatch(suite -> suite.startsWith("TLS_RSA_"));
        protocols = List.of("TLSv1.3");
        assertThat(connect(old, port()).isServed()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "P256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "RSA, " + ECDSA_GCM,
        "RSA, TLS_AES_256_GCM_SHA384"
    })
    void servesTls13WhenNoSuiteOfTls12FitsTheKey(Kind kind, String suite) throws Exception {
        issue("server", kind);
        issue("caller", kind);
        suites = List.of("TLS_AES_128_GCM_SHA256", suite);
        assertServed(connect(dialer(), port()), nativeTls);
        protocols = List.of("TLSv1.2");
        suites = List.of(kind == Kind.RSA ? ECDSA_GCM : suite);
        assertThat(connect(jdkClient(), port()).isServed()).isFalse();
    }

    /** OpenSSL and kubeadm write keys as SEC 1 and PKCS #1. */
    @ParameterizedTest
    @EnumSource(names = {"P256", "RSA"})
    void servesKeysInTraditionalFormats(Kind kind) throws Exception {
        PrivateKeyInfo key = PrivateKeyInfo.getInstance(issue("server", kind).key().getEncoded());
        ASN1Encodable bare = key.parsePrivateKey();
        if (kind == Kind.P256) {
            bare =
                    new ECPrivateKey(
                            256,
                            ECPrivateKey.getInstance(bare).getKey(),
                            key.getPrivateKeyAlgorithm().getParameters());
        }
        try (PemWriter pem = new PemWriter(Files.newBufferedWriter(file("server.key")))) {
            String type = kind == Kind.RSA ? "RSA PRIVATE KEY" : "EC PRIVATE KEY";
            pem.writeObject(new PemObject(type, bare.toASN1Primitive().getEncoded()));
        }
        assertServed(connect(dialer(), port()), nativeTls);
    }

    @ParameterizedTest
    @CsvSource({"true, http/1.1", "false, h2"})
    void eachPortPrefersItsOwnProtocol(boolean peerPort, String expected) throws Exception {
        SslHandler curl = offering("h2", "http/1.1");
        SslHandlerFactory port = peerPort ? port() : SslHandlerFactory.forClientPort(tls("server"));
        assertServed(connect(curl, "127.0.0.1", port), nativeTls);
        assertThat(curl.engine().getApplicationProtocol()).isEqualTo(expected);
    }

    @Test
    void rejectsAnUnknownProvider() {
        System.setProperty(PROVIDER_PROPERTY, "openssl");
        assertThatThrownBy(this::port)
                .hasMessage("-Djangada.tlsProvider must be auto or jdk, was \"openssl\"");
    }

    private static TlsPair assertServed(TlsPair pair, boolean natively) {
        assertThat(pair.isServed())
                .as("served despite %s %s", pair.client.errors, pair.server.errors)
                .isTrue();
        assertThat(pair.server.isNative()).as("native").isEqualTo(natively);
        return pair;
    }

    private void assertRefuses(TlsPair.End end, String reason) {
        Throwable failure = end.tls.handshakeFuture().cause();
        assertThat(failure)
                .isInstanceOf(SSLHandshakeException.class)
                .hasCauseInstanceOf(CertificateException.class);
        assertThat(ExceptionMessages.describe(failure)).contains(reason).doesNotContain("OpenSsl");
        assertThat(end.isNative()).as("native").isEqualTo(nativeTls);
        assertThat(end.receivedBytes).isZero();
    }

    /** Each call has another port number, so that the JDK does not resume a session. */
    private TlsPair connect(SslHandlerFactory dialer, SslHandlerFactory port) {
        return connect(
                dialer.newHandler(
                        ByteBufAllocator.DEFAULT, host, pairs.size(), ImmediateExecutor.INSTANCE),
                "127.0.0.1",
                port);
    }

    private TlsPair connect(SslContext client, SslHandlerFactory port) {
        return connect(handler(client), "127.0.0.1", port);
    }

    private TlsPair connect(SslHandler caller, String address, SslHandlerFactory port) {
        pairs.add(new TlsPair(caller, address, (accepted, _) -> port.newHandler(accepted)));
        return pairs.getLast();
    }

    private TlsPair connectClient(SslHandlerFactory port, String address, String... offered)
            throws IOException {
        pairs.add(new TlsPair(offering(offered), address, port::newHandler));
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
        return client.newHandler(ByteBufAllocator.DEFAULT, host, 1);
    }

    private static SslContextBuilder jdkBuilder() {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(Trust.insecureTrustAll());
    }

    private SslContext jdkClient() throws IOException {
        return jdkBuilder().keyManager(tls("caller").identity()).build();
    }

    private SslHandlerFactory port() throws IOException {
        return SslHandlerFactory.forPeerPort(peerTls("server"));
    }

    private SslHandlerFactory dialer() throws IOException {
        return SslHandlerFactory.forPeerDialer(peerTls("caller"));
    }

    private PeerTls peerTls(String name) throws IOException {
        Tls tls = tls(name);
        return new PeerTls(
                tls.identity(),
                tls.identity(),
                tls.trust(),
                true,
                protocols,
                suites,
                Names::covers);
    }

    private Tls tls(String name) throws IOException {
        Demands demands = new Demands(List.of("db"), List.of(), Demands.Role.ANY);
        return new Tls(
                Identity.of(file(name + ".crt"), file(name + ".key")),
                Trust.of(file("ca.crt"), file("crl"), demands),
                true,
                protocols,
                suites);
    }

    private Path file(String name) {
        return folder.resolve(name);
    }

    /** Writes NAME.crt and NAME.key. */
    private Authority.Issued issue(String name, Kind kind) throws Exception {
        Authority.Issued issuer =
                switch (kind) {
                    case UNKNOWN_CA -> Authority.create("theirs", now.plusSeconds(7200)).own();
                    case ED25519_ISSUER -> issue("issuer", Kind.ED25519_CA);
                    default -> authority.own();
                };
        Authority.Issued issued = sign(issuer, kind);
        issued.write(file(name + ".crt"), file(name + ".key"));
        if (kind == Kind.ED25519_ISSUER) {
            Files.write(
                    file(name + ".crt"),
                    Files.readAllBytes(file("issuer.crt")),
                    StandardOpenOption.APPEND);
        } else if (kind == Kind.REVOKED) {
            authority.revoke(file("crl"), List.of(issued.certificate()));
        }
        return issued;
    }

    private Authority.Issued sign(Authority.Issued issuer, Kind kind) throws Exception {
        KeyPair keys =
                switch (kind) {
                    case RSA -> keys("RSA", 2048);
                    case P384 -> keys("EC", 384);
                    case P521 -> keys("EC", 521);
                    case ED25519, ED25519_CA -> keys("Ed25519", 255);
                    default -> keys("EC", 256);
                };
        serial++;
        var builder =
                new JcaX509v3CertificateBuilder(
                        issuer.certificate(),
                        BigInteger.valueOf(serial),
                        Date.from(now.plusSeconds(kind == Kind.NOT_YET_VALID ? 3000 : -120)),
                        Date.from(now.plusSeconds(kind == Kind.EXPIRED ? -60 : 3600)),
                        new X500Name(
                                kind == Kind.OTHER_COMMON_NAME || kind == Kind.ED25519_CA
                                        ? "CN=other"
                                        : "CN=db"),
                        keys.getPublic());
        builder.addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.dNSName, host)));
        builder.addExtension(
                Extension.basicConstraints, true, new BasicConstraints(kind == Kind.ED25519_CA));
        if (kind == Kind.NO_SIGNATURE_USAGE) {
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyEncipherment));
        } else if (kind == Kind.CODE_SIGNING) {
            builder.addExtension(
                    Extension.extendedKeyUsage,
                    false,
                    new ExtendedKeyUsage(KeyPurposeId.id_kp_codeSigning));
        }
        var signer =
                new JcaContentSignerBuilder(
                                kind == Kind.ED25519_ISSUER ? "Ed25519" : "SHA256withECDSA")
                        .build(issuer.key());
        return new Authority.Issued(
                new JcaX509CertificateConverter().getCertificate(builder.build(signer)),
                keys.getPrivate());
    }

    private static KeyPair keys(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }
}
