package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.jangada.client.internal.retry.Decision.Outcome;
import io.jangada.client.internal.retry.Failure;
import io.jangada.client.testing.FakeServer;
import io.jangada.testing.FreePorts;
import io.jangada.tls.Identity;
import io.jangada.tls.pem.Authority;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A failed connection or a timeout is explained by its cause and the next step. */
final class ConnectionDiagnosisTest {
    @TempDir private Path folder;

    /** A snapshot is the one call that the client does not retry, so a failure ends it at once. */
    private static String failure(Client.Builder builder, String endpoint) {
        try (Client client = builder.endpoints(List.of(endpoint)).build()) {
            CallException failure =
                    catchThrowableOfType(
                            CallException.class,
                            () ->
                                    client.snapshotLocal(
                                            endpoint, Duration.ofMinutes(1), null, (_, _) -> {}));
            assertThat(failure)
                    .message()
                    .startsWith(endpoint + ": ")
                    .doesNotContain("Exception", "io.", "exception");
            return String.valueOf(failure.getMessage());
        }
    }

    private static NettyServerBuilder server() {
        return NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @Test
    void explainsThatNothingListens() throws IOException {
        assertThat(failure(Client.builder(), "127.0.0.1:" + FreePorts.free()))
                .contains("Connection refused; check that the server is running");
        assertThat(failure(Client.builder(), "unix://" + folder.resolve("none")))
                .contains("the socket file does not exist");
    }

    @Test
    void explainsErrorsInTheHostsLanguage() throws IOException {
        assertThat(explain(new SocketException("Datei nicht gefunden"), "unix://" + folder + "/s"))
                .contains("the socket file does not exist");
        Path socket = Files.createFile(folder.resolve("s"));
        assertThat(explain(new BindException("Keine Berechtigung"), "unix://" + socket))
                .contains("permission to connect is denied");
        assertThat(explain(new IOException("Datenübergabe unterbrochen"), "a:1"))
                .contains("the server closed the connection");
        String refused = "finishConnect(..) failed with error(-111): Verbindungsaufbau abgelehnt";
        assertThat(explain(new ConnectException(refused), "a:1"))
                .startsWith("Verbindungsaufbau abgelehnt; check that the server is running");
    }

    private static String explain(IOException cause, String endpoint) {
        Status status = Status.UNAVAILABLE.withDescription("io exception").withCause(cause);
        return String.valueOf(ConnectionDiagnosis.of(status, false, endpoint));
    }

    @Test
    void explainsTlsAgainstPlaintext() throws IOException {
        try (FakeServer server = FakeServer.start(new FakeServer.Behaviour.Hang())) {
            assertThat(failure(Client.builder(), "https://" + server.endpoint()))
                    .contains("http://");
            assertThat(failure(Client.builder().requireTls(), server.endpoint()))
                    .contains("http://");
        }
    }

    @Test
    void explainsWhatATlsServerNeeds() throws IOException {
        Path certificate = folder.resolve("crt");
        Path key = folder.resolve("key");
        Authority.selfSigned(
                        new Authority.Subject("it", List.of("127.0.0.1"), true),
                        Instant.now().plusSeconds(3600))
                .write(certificate, key);
        SslContextBuilder tls =
                SslContextBuilder.forServer(Identity.of(certificate, key))
                        .trustManager(certificate.toFile())
                        .clientAuth(ClientAuth.REQUIRE);
        Server server =
                server().sslContext(GrpcSslContexts.configure(tls, SslProvider.JDK).build())
                        .build()
                        .start();
        try {
            String address = "127.0.0.1:" + server.getPort();
            assertThat(failure(Client.builder(), address)).contains("https://");
            assertThat(failure(Client.builder(), "https://" + address))
                    .contains("unknown authority", "--cacert");
            assertThat(failure(Client.builder().caCertificates(certificate), address))
                    .contains("client certificate", "--cert and --key");
            assertThat(
                            failure(
                                    Client.builder().caCertificates(certificate),
                                    "localhost:" + server.getPort()))
                    .contains("not valid for this host name");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void namesTheTlsFileThatCannotBeRead() {
        Client.Builder builder = Client.builder().endpoints(List.of("127.0.0.1:1"));
        Path missing = folder.resolve("ca.crt");
        assertThatThrownBy(() -> builder.caCertificates(missing).build())
                .hasMessage("the CA certificate: " + missing + " does not exist");
        assertThatThrownBy(() -> builder.caCertificates(folder).build())
                .hasMessageContaining("is a directory");
    }

    @Test
    void hidesTheInternalsOfATimeout() {
        Status late =
                Status.DEADLINE_EXCEEDED.withDescription(
                        "CallOptions deadline exceeded after 4.9s. [closed=[]]");
        assertThat(FailureClassifier.toException(Outcome.FAILED, Failure.SLOW, late, "a:1"))
                .hasMessageStartingWith("a:1: the server did not respond in time")
                .hasMessageNotContaining("CallOptions");
    }
}
