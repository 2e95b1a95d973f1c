package io.jangada.backup.archive;

import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.backup.AwsSettings;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Identity;
import io.jangada.tls.Pem;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/** The S3 client against a server with TLS, which confirms deletes and never reads an upload. */
final class S3TlsTest {
    private static final String TRUST_STORE = "javax.net.ssl.trustStore";
    private static final String PASSWORD = "javax.net.ssl.trustStorePassword";

    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();
    private final AtomicInteger runningUploads = new AtomicInteger();
    private final Map<String, String> environment = new HashMap<>();
    private final S3Connection connection =
            new S3Connection(
                    new S3Connection.Sources() {},
                    S3Settings.of(environment),
                    Duration.ofHours(1),
                    TargetRetries.NONE);
    private TestCertificates certificates;
    private HttpsServer server;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException, GeneralSecurityException {
        certificates = new TestCertificates(folder).member("s3");
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                new KeyManager[] {
                    Identity.of(certificates.file("s3.crt"), certificates.file("s3.key"))
                },
                null,
                null);
        int port = FreePorts.free();
        server =
                HttpsServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext(
                "/",
                exchange -> {
                    if (exchange.getRequestMethod().equals("PUT")) {
                        testEnded.join();
                    }
                    exchange.sendResponseHeaders(204, -1);
                });
        server.start();
        new AwsSettings("https://127.0.0.1:" + port).close();
    }

    @AfterEach
    void stop() {
        testEnded.complete(true);
        connection.close();
        server.stop(0);
        System.clearProperty(TRUST_STORE);
        System.clearProperty(PASSWORD);
    }

    private void trustTheServer() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", Pem.certificates(certificates.file("ca.crt")).getFirst());
        try (OutputStream out = Files.newOutputStream(certificates.file("trust.p12"))) {
            store.store(out, "changeit".toCharArray());
        }
        System.setProperty(TRUST_STORE, certificates.file("trust.p12").toString());
        System.setProperty(PASSWORD, "changeit");
    }

    private void delete() throws IOException {
        connection.call("delete", s3 -> s3.deleteObject(file -> file.bucket("bucket").key("a")));
    }

    /** Larger than the buffers of both sockets. */
    private Object upload(S3Client s3) {
        runningUploads.incrementAndGet();
        try {
            return s3.putObject(
                    file -> file.bucket("bucket").key("a"),
                    RequestBody.fromBytes(new byte[16 << 20]));
        } finally {
            runningUploads.decrementAndGet();
        }
    }

    @Test
    void refusesAnUnknownAuthority() {
        assertThatIOException()
                .isThrownBy(this::delete)
                .withMessageContainingAll("certification path", "AWS_CA_BUNDLE");
    }

    @Test
    void timeoutEndsAWriteThatTheServerDoesNotRead() throws Exception {
        trustTheServer();
        delete();
        assertThatIOException()
                .isThrownBy(() -> connection.call("write", Duration.ofSeconds(2), this::upload))
                .withMessageStartingWith("cannot write: timed out after 2 s (server https://");
        Await.until("the upload's thread ends", () -> runningUploads.get() == 0);
    }

    @Test
    void trustsTheCaFileOnceItIsReadable() throws IOException {
        environment.put("AWS_CA_BUNDLE", certificates.file("absent.crt").toString());
        assertThatIOException()
                .isThrownBy(this::delete)
                .withMessageContainingAll("AWS_CA_BUNDLE", "absent.crt");
        environment.put("AWS_CA_BUNDLE", certificates.file("ca.crt").toString());
        delete();
    }
}
