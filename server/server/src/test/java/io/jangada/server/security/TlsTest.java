package io.jangada.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.examples.SecureTour;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.frontend.OnBothTlsProviders;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Identity;
import io.jangada.tls.Trust;
import io.jangada.tls.pem.Authority;
import io.jangada.tls.pem.Pem;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Client TLS: which clients are accepted, as which user, and how certificates are reloaded. */
@Tag("long")
final class TlsTest extends OnBothTlsProviders {
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    @TempDir private Path folder;
    @TempDir private Path data;
    private TestCertificates certificates;

    @BeforeEach
    void sign() throws IOException {
        certificates = new TestCertificates(folder).member("db").client("root", "alice", "eve");
    }

    private TestMember start(String... flags) throws StartupException, IOException {
        return TestMember.start(
                data, certificates.clientTlsFlags("db", flags).toArray(String[]::new));
    }

    private static void assertRejected(Client.Builder builder) {
        try (Client client = builder.timeout(SHORT_TIMEOUT).build()) {
            assertThatThrownBy(() -> client.get("k")).isInstanceOf(CallException.class);
        }
    }

    private static void assertServed(Client.Builder builder) {
        try (Client client = builder.build()) {
            assertThat(client.put("k", "v").header().revision()).isPositive();
        }
    }

    @Test
    void clientMustTrustTheServerCertificate() throws Exception {
        try (TestMember member = start()) {
            assertServed(certificates.clientBuilder(member.address()));
            assertServed(
                    certificates
                            .clientBuilder(member.address())
                            .caCertificates(certificates.file("alice.crt"))
                            .insecureSkipVerify());
            assertRejected(
                    certificates
                            .clientBuilder(member.address())
                            .caCertificates(certificates.file("alice.crt")));
            String plain = "http://127.0.0.1:" + member.address().getPort();
            assertRejected(Client.builder().endpoints(List.of(plain)));
        }
    }

    @Test
    void serverAcceptsOnlyTrustedClientCertificates() throws Exception {
        certificates.rotateAuthority();
        certificates.client("foreign");
        try (TestMember member = start("--trusted-ca-file=" + certificates.file("ca.crt"))) {
            assertServed(certificates.clientBuilder(member.address(), "alice"));
            assertRejected(certificates.clientBuilder(member.address(), "foreign"));
            assertRejected(certificates.clientBuilder(member.address()));
        }
    }

    /** As in etcd: without a token, the common name counts. */
    @Test
    void commonNameIsTheUser() throws Exception {
        try (TestMember member =
                start("--client-cert-auth", "--trusted-ca-file=" + certificates.file("ca.crt"))) {
            try (Client root = certificates.clientBuilder(member.address(), "root").build()) {
                root.users().add("root", "secret");
                root.users().grantRole("root", "root");
                root.users().add("alice", "secret");
                root.users().addRole("reader");
                root.users().grant("reader", new Permission(Range.key("k"), Permission.Type.READ));
                root.users().grantRole("alice", "reader");
                root.put("k", "v");
                root.users().enable();
                root.put("k", "w");
            }
            try (Client alice = certificates.clientBuilder(member.address(), "alice").build()) {
                assertThat(alice.get("k")).isPresent();
                assertDenied(() -> alice.put("k", "x"));
            }
            try (Client eve = certificates.clientBuilder(member.address(), "eve").build()) {
                assertDenied(() -> eve.get("k"));
            }
            try (Client eve =
                    certificates
                            .clientBuilder(member.address(), "eve")
                            .user("root", "secret")
                            .build()) {
                assertThat(eve.get("k")).as("a token takes precedence").isPresent();
            }
        }
    }

    /** A client that has only a certificate cannot log in again after a change of roles. */
    @Test
    void certificateOutlastsAChangeOfRolesThatTheMemberHasNotApplied() throws Exception {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        try (TestMember member =
                        start(
                                "--client-cert-auth",
                                "--trusted-ca-file=" + certificates.file("ca.crt"));
                Client root = certificates.clientBuilder(member.address(), "root").build();
                Client alice = certificates.clientBuilder(member.address(), "alice").build()) {
            root.users().add("root", "secret");
            root.users().grantRole("root", "root");
            root.users().add("alice", "secret");
            root.users().addRole("hers");
            root.users().grantRole("alice", "hers");
            for (String key : List.of("kept", "revoked")) {
                root.users()
                        .grant("hers", new Permission(Range.key(key), Permission.Type.READWRITE));
            }
            root.users().enable();
            alice.put("kept", "old");
            member.commitWithoutApplying(
                    new AuthCommand.RevokePermission("hers", KeyRange.of(Key.of("revoked"))),
                    resumed);
            long last = member.replica().status().lastLogIndex();

            var read = alice.async().get(Operation.Get.of(Range.key("kept")));
            var kept = alice.async().put(Operation.Put.of("kept", "new"));
            var revoked = alice.async().put(Operation.Put.of("revoked", "new"));
            Await.until(() -> member.replica().status().commitIndex() >= last + 2);
            resumed.complete(true);

            assertThat(read.get().kvs()).hasSize(1);
            assertThat(kept.get().header().revision()).isEqualTo(3);
            assertThatThrownBy(revoked::get).hasMessageEndingWith("permission denied");
        } finally {
            resumed.complete(true);
        }
    }

    @Test
    void refusesToStartWithAnUnknownProvider() {
        System.setProperty(PROVIDER_PROPERTY, "boringssl");
        assertThatThrownBy(() -> start().close())
                .isInstanceOf(StartupException.class)
                .hasMessage("-Djangada.tlsProvider must be auto or jdk, was \"boringssl\"");
    }

    private static void assertDenied(org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(CallException.class)
                .hasMessage("etcdserver: permission denied");
    }

    @Test
    void secureMemberServesOnlyRootBeforeAuthIsEnabled() throws Exception {
        try (TestMember member =
                start(
                        "--secure",
                        "--trusted-ca-file=" + certificates.file("ca.crt"),
                        "--listen-peer-urls=https://127.0.0.1:0",
                        "--initial-advertise-peer-urls=https://127.0.0.1:7",
                        "--initial-cluster=default=https://127.0.0.1:7",
                        "--peer-cert-file=" + certificates.file("db.crt"),
                        "--peer-key-file=" + certificates.file("db.key"),
                        "--peer-trusted-ca-file=" + certificates.file("ca.crt"))) {
            assertServed(certificates.clientBuilder(member.address(), "root"));
            try (Client alice = certificates.clientBuilder(member.address(), "alice").build()) {
                assertDenied(() -> alice.get("k"));
            }
            assertRejected(certificates.clientBuilder(member.address(), "db"));
        }
    }

    @Test
    void secureExampleRunsRepeatedly() throws Exception {
        certificates.client("app");
        try (TestMember member =
                TestMember.start(data, certificates.secureSingleMemberFlags(FreePorts.free()))) {
            List<String> endpoints = List.of("https://127.0.0.1:" + member.address().getPort());
            for (int visit = 0; visit < 2; visit++) {
                List<String> out = new ArrayList<>();
                SecureTour.run(endpoints, certificates.file(""), out::add);
                assertThat(out)
                        .containsExactly(
                                "app/colour: green",
                                "others/colour: etcdserver: permission denied");
            }
        }
    }

    /**
     * The certificate and the CA change. An open connection continues, and new ones use the new
     * files.
     */
    @Test
    void reloadsCertificatesWhileServing() throws Exception {
        Files.copy(certificates.file("ca.crt"), certificates.file("trusted.crt"));
        try (TestMember member = start("--trusted-ca-file=" + certificates.file("trusted.crt"));
                Client old = certificates.clientBuilder(member.address(), "alice").build()) {
            old.put("k", "v");
            certificates.rotateAuthority();
            certificates.member("db").client("bob");
            assertRejected(
                    certificates
                            .clientBuilder(member.address(), "bob")
                            .caCertificates(certificates.file("next.crt")));
            Files.copy(
                    certificates.file("next.crt"),
                    certificates.file("trusted.crt"),
                    StandardCopyOption.REPLACE_EXISTING);
            old.put("k", "w");
            assertServed(
                    certificates
                            .clientBuilder(member.address(), "bob")
                            .caCertificates(certificates.file("next.crt")));
            assertRejected(
                    certificates
                            .clientBuilder(member.address(), "alice")
                            .caCertificates(certificates.file("next.crt")));
            assertRejected(certificates.clientBuilder(member.address(), "bob"));
        }
    }

    @ParameterizedTest(name = "metrics port: {0}")
    @ValueSource(booleans = {false, true})
    void revocationClosesOnlyTheConnectionsOfThatCertificate(boolean metrics) throws Exception {
        Authority authority =
                Authority.read(certificates.file("ca.crt"), certificates.file("ca.key"));
        Path list = certificates.file("revoked.crl");
        authority.revoke(list, List.of());
        int metricsPort = FreePorts.free();
        try (TestMember member =
                start(
                        "--trusted-ca-file=" + certificates.file("ca.crt"),
                        "--client-crl-file=" + list,
                        "--listen-metrics-urls=https://127.0.0.1:" + metricsPort)) {
            int port = metrics ? metricsPort : member.address().getPort();
            try (Socket alice = connect("alice", port);
                    Socket eve = connect("eve", port)) {
                assertThat(isAnswered(eve)).isTrue();
                certificates.member("db"); // A renewal closes nothing.
                authority.revoke(list, Pem.certificates(certificates.file("eve.crt")));
                Await.sparingly(
                        "eve's connection is closed", () -> isAnswered(alice) && !isAnswered(eve));
                assertThat(isAnswered(alice)).isTrue();
            }
        }
    }

    private Socket connect(String name, int port) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {
                    Identity.of(certificates.file(name + ".crt"), certificates.file(name + ".key"))
                },
                new TrustManager[] {Trust.insecureTrustAll()},
                null);
        Socket socket = context.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
        return socket;
    }

    /** Asks for the version, and reads up to the end of its JSON. */
    private static boolean isAnswered(Socket socket) {
        try {
            socket.getOutputStream()
                    .write(
                            "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                    .getBytes(StandardCharsets.US_ASCII));
            int next;
            do {
                next = socket.getInputStream().read();
            } while (next >= 0 && next != '}');
            return next >= 0;
        } catch (IOException closed) {
            return false;
        }
    }

    @Test
    void autoTlsCreatesAndReusesACertificate() throws Exception {
        Path own = data.resolve("fixtures/client/cert.pem");
        String made;
        String peer = "https://127.0.0.1:" + FreePorts.free();
        String[] flags = {
            "--auto-tls",
            "--peer-auto-tls",
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=default=" + peer,
            "--listen-client-urls=https://127.0.0.1:0",
            "--advertise-client-urls=https://127.0.0.1:9"
        };
        try (TestMember member = TestMember.start(data, flags)) {
            assertServed(certificates.clientBuilder(member.address()).caCertificates(own));
            made = Files.readString(own);
        }
        try (TestMember member = TestMember.start(data, flags)) {
            assertServed(certificates.clientBuilder(member.address()).caCertificates(own));
            assertThat(Files.readString(own)).isEqualTo(made);
        }
    }

    private void assertStartFails(String message, String... flags) {
        assertThatThrownBy(() -> ConfigLoader.load(Flags.read(List.of(flags), Map.of())))
                .isInstanceOf(StartupException.class)
                .hasMessage(message);
    }

    @Test
    void reportsMissingOrInvalidTlsSettings() {
        String https = "--listen-client-urls=https://h:1";
        String advertised = "--advertise-client-urls=https://h:1";
        String certificate = "--cert-file=" + certificates.file("db.crt");
        assertStartFails(
                "https://h:1 needs --cert-file and --key-file, or --auto-tls", https, advertised);
        assertStartFails("--key-file is missing", https, advertised, certificate);
        assertStartFails(
                "--key-file: " + certificates.file("none") + " does not exist",
                https,
                advertised,
                certificate,
                "--key-file=" + certificates.file("none"));
        assertStartFails(
                "--key-file: "
                        + certificates.file("alice.key")
                        + " is not the private key of the certificate in "
                        + certificates.file("db.crt"),
                https,
                advertised,
                certificate,
                "--key-file=" + certificates.file("alice.key"));
        assertStartFails(
                "--secure requires https URLs, but found http://localhost:2379", "--secure");
        assertStartFails(
                "--tls-min-version: \"TLS1.1\" is not one of TLS1.2, TLS1.3",
                "--tls-min-version=TLS1.1");
        assertStartFails("--cipher-suites: \"X\" is not a known cipher suite", "--cipher-suites=X");
    }

    @Test
    void warnsOnceAboutKeyAccessibleToOtherUsers() throws Exception {
        Path key = certificates.file("db.key");
        Flags flags = Flags.read(List.of(certificates.secureSingleMemberFlags(7)), Map.of());
        assertThat(ConfigLoader.load(flags).warnings()).isEmpty();
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(ConfigLoader.load(flags).warnings())
                .containsExactly(
                        "%s is accessible to other users (rw-r-----); run: chmod 600 %1$s"
                                .formatted(key));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        String token = "--auth-token=jwt,sign-method=HS256,priv-key=" + key;
        assertThat(ConfigLoader.load(Flags.read(List.of(token), Map.of())).warnings())
                .containsExactly(
                        "%s is accessible to other users (rw-r--r--); run: chmod 600 %1$s"
                                .formatted(key));
    }

    @Test
    void secureRejectsWorldAccessibleFilesAndSymlinkedDataDir() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("link"), data);
        assertStartFails(
                "--secure: --data-dir " + link + " is a symbolic link; give the directory itself",
                certificates.secureSingleMemberFlags(7, "--data-dir=" + link));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertStartFails(
                "--secure: %s is accessible to other users (rwxr-xr-x); run: chmod 700 %1$s"
                        .formatted(data),
                certificates.secureSingleMemberFlags(7, "--data-dir=" + data));
        for (String name : List.of("eve.key", "db.key")) {
            Path key = certificates.file(name);
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
            assertStartFails(
                    "--secure: %s is accessible to other users (rw-r--r--); run: chmod 600 %1$s"
                            .formatted(key),
                    certificates.secureSingleMemberFlags(
                            7,
                            "--auth-token=jwt,sign-method=HS256,priv-key="
                                    + certificates.file("eve.key")));
        }
    }
}
