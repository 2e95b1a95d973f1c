package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.datadir.ConfigLoader;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Authority;
import io.jangada.tls.Pem;
import io.jangada.tls.Tls;
import io.jangada.transport.PeerTls;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** The effect of each TLS flag. */
final class SecurityConfigTest {
    @TempDir private Path folder;
    private TestCertificates certificates;

    @BeforeEach
    void sign() throws IOException {
        certificates = new TestCertificates(folder).member("db").client("alice", "bob");
    }

    private SecurityConfig security(String... more) throws StartupException {
        List<String> flags = new ArrayList<>(List.of("--data-dir=" + folder.resolve("data")));
        String client = "https://h:1";
        String peer = "https://h:2";
        flags.add("--listen-client-urls=" + client);
        flags.add("--advertise-client-urls=" + client);
        flags.add("--listen-peer-urls=" + peer);
        flags.add("--initial-advertise-peer-urls=" + peer);
        flags.add("--initial-cluster=default=" + peer);
        flags.addAll(List.of(more));
        return ConfigLoader.load(Flags.read(flags, Map.of())).security();
    }

    private SecurityConfig signed(String... more) throws StartupException {
        List<String> flags = new ArrayList<>();
        for (String side : List.of("--", "--peer-")) {
            flags.add(side + "cert-file=" + certificates.file("db.crt"));
            flags.add(side + "key-file=" + certificates.file("db.key"));
            flags.add(side + "trusted-ca-file=" + certificates.file("ca.crt"));
        }
        flags.addAll(List.of(more));
        return security(flags.toArray(String[]::new));
    }

    private static Tls clients(SecurityConfig security) {
        return Objects.requireNonNull(security.clients());
    }

    private static PeerTls peers(SecurityConfig security) {
        return Objects.requireNonNull(security.peers());
    }

    private X509Certificate certificate(String name) throws IOException {
        return Pem.certificates(certificates.file(name + ".crt")).getFirst();
    }

    private boolean accepts(X509ExtendedTrustManager trust, String name) throws IOException {
        try {
            trust.checkClientTrusted(
                    new X509Certificate[] {certificate(name)}, "EC", (SSLEngine) null);
            return true;
        } catch (CertificateException refused) {
            return false;
        }
    }

    private void assertAcceptsOnly(X509ExtendedTrustManager trust, String name, String rejected)
            throws IOException {
        assertThat(accepts(trust, name)).as(name).isTrue();
        assertThat(accepts(trust, rejected)).as(rejected).isFalse();
    }

    @Test
    void enforcesAllowedCommonNamesAndHostNames() throws Exception {
        assertAcceptsOnly(
                clients(signed("--client-cert-allowed-hostname=x,localhost")).trust(),
                "db",
                "alice");
        assertAcceptsOnly(peers(signed("--peer-cert-allowed-cn=alice,x")).trust(), "alice", "db");
        assertAcceptsOnly(
                peers(signed("--peer-cert-allowed-hostname=127.0.0.1")).trust(), "db", "alice");
        assertThat(accepts(clients(signed()).trust(), "alice")).isTrue();
    }

    /** There is no such flag in etcd, only {@code allowed-cn} in the section for clients. */
    @Test
    void configFileSetsAllowedClientNames() throws Exception {
        String text =
                """
                data-dir: %1$s/data
                listen-client-urls: https://h:1
                advertise-client-urls: https://h:1
                client-transport-security:
                  cert-file: %1$s/db.crt
                  key-file: %1$s/db.key
                  trusted-ca-file: %1$s/ca.crt
                """
                        .formatted(certificates.file("ca.crt").getParent());
        assertAcceptsOnly(configured(text + "  allowed-cn: [alice, x]"), "alice", "bob");
        assertAcceptsOnly(configured(text + "  allowed-hostname: [localhost]"), "db", "alice");
        assertAcceptsOnly(clients(signed("--client-cert-allowed-cn=bob")).trust(), "bob", "alice");
    }

    @Test
    void configFileSetsAllowedPeerNames() throws Exception {
        String text =
                """
                data-dir: %1$s/data
                listen-peer-urls: https://127.0.0.1:1
                initial-advertise-peer-urls: https://127.0.0.1:1
                peer-transport-security:
                  cert-file: %1$s/db.crt
                  key-file: %1$s/db.key
                  trusted-ca-file: %1$s/ca.crt
                  allowed-cn: [alice]
                """
                        .formatted(certificates.file("ca.crt").getParent());
        Path file = Files.writeString(folder.resolve("etcd.yml"), text);
        ServerConfig config =
                ConfigLoader.load(Flags.read(List.of("--config-file=" + file), Map.of()));
        assertAcceptsOnly(peers(config.security()).trust(), "alice", "bob");
    }

    private X509ExtendedTrustManager configured(String text) throws Exception {
        Path file = Files.writeString(folder.resolve("etcd.yml"), text);
        Flags flags = Flags.read(List.of("--config-file=" + file), Map.of());
        assertThat(flags.warnings()).isEmpty();
        return clients(ConfigLoader.load(flags).security()).trust();
    }

    @Test
    void rejectsRevokedCertificates() throws Exception {
        Authority authority =
                Authority.read(certificates.file("ca.crt"), certificates.file("ca.key"));
        Path list = certificates.file("revoked.crl");
        authority.revoke(list, List.of(certificate("bob")));
        assertAcceptsOnly(peers(signed("--peer-crl-file=" + list)).trust(), "alice", "bob");
        assertAcceptsOnly(clients(signed("--client-crl-file=" + list)).trust(), "alice", "bob");
    }

    @Test
    void usesSeparateCertificateForOutgoingPeerConnections() throws Exception {
        PeerTls tls =
                peers(
                        signed(
                                "--peer-client-cert-file=" + certificates.file("alice.crt"),
                                "--peer-client-key-file=" + certificates.file("alice.key")));
        assertThat(presented(tls.asks())).isEqualTo(certificate("alice"));
        assertThat(presented(tls.serves())).isEqualTo(certificate("db"));
    }

    private static X509Certificate presented(javax.net.ssl.X509ExtendedKeyManager identity) {
        String alias = Objects.requireNonNull(identity.chooseEngineServerAlias("EC", null, null));
        return Objects.requireNonNull(identity.getCertificateChain(alias))[0];
    }

    @Test
    void checksPeerHostUnlessSkipped() throws Exception {
        X509Certificate member = certificate("db");
        assertThat(peers(signed()).proof().test(member, "localhost")).isTrue();
        assertThat(peers(signed()).proof().test(member, "elsewhere")).isFalse();
        assertThat(peers(signed()).proof().test(certificate("alice"), "elsewhere"))
                .as("a certificate without host names")
                .isTrue();
        PeerTls skipped = peers(signed("--peer-skip-client-san-verification"));
        assertThat(skipped.proof().test(member, "elsewhere")).isTrue();
    }

    private List<String> warnings(String... flags) throws StartupException {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--data-dir=" + folder.resolve("data"));
        return ConfigLoader.load(Flags.read(all, Map.of())).warnings();
    }

    /** The proxy terminates TLS. */
    @Test
    void memberBehindAProxyNeedsNoCertificate() throws Exception {
        assertThat(
                        warnings(
                                "--listen-client-urls=http://localhost:1",
                                "--advertise-client-urls=https://db.example.com:443"))
                .isEmpty();
    }

    @Test
    void warnsAboutTlsFlagsWithoutEffect() throws Exception {
        assertThat(
                        warnings(
                                "--client-cert-auth",
                                "--trusted-ca-file=" + certificates.file("ca.crt")))
                .containsExactly(
                        "--client-cert-auth has no effect on the non-TLS URL"
                                + " http://localhost:2379");
        assertThat(
                        warnings(
                                "--listen-peer-urls=https://h:2",
                                "--initial-advertise-peer-urls=https://h:2",
                                "--peer-auto-tls",
                                "--peer-trusted-ca-file=" + certificates.file("ca.crt"),
                                "--peer-cert-allowed-cn=x"))
                .containsExactly(
                        "--peer-trusted-ca-file has no effect together with --peer-auto-tls",
                        "--peer-cert-allowed-cn has no effect together with --peer-auto-tls");
    }

    @Test
    void autoTlsUsesTheValidityAndRequiresNoClientCertificate() throws Exception {
        String[] own = {"--auto-tls", "--peer-auto-tls", "--self-signed-cert-validity=3"};
        SecurityConfig security = security(own);
        Instant end = clients(security).identity().certificate().getNotAfter().toInstant();
        assertThat(Duration.between(Instant.now(), end).toDays()).isBetween(1094L, 1095L);
        assertThat(peers(security).mutual()).isFalse();
        assertThat(
                        peers(security("--auto-tls", "--peer-auto-tls", "--peer-client-cert-auth"))
                                .mutual())
                .isTrue();
        assertThatThrownBy(() -> security("--auto-tls", "--self-signed-cert-validity=0"))
                .hasMessage("--self-signed-cert-validity must be between 1 and 100, was 0");
    }

    @Test
    void selectsTlsVersionsAndCipherSuites() throws Exception {
        assertThat(clients(signed()).protocols()).containsExactly("TLSv1.3", "TLSv1.2");
        assertThat(clients(signed("--tls-min-version=TLS1.3")).protocols())
                .containsExactly("TLSv1.3");
        String suite = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
        Tls old = clients(signed("--tls-max-version=TLS1.2", "--cipher-suites=" + suite));
        assertThat(old.protocols()).containsExactly("TLSv1.2");
        assertThat(old.suites()).containsExactly(suite);
        String ours = "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305";
        assertThat(clients(signed("--tls-max-version=TLS1.2", "--cipher-suites=" + ours)).suites())
                .containsExactly(ours + "_SHA256");
    }
}
