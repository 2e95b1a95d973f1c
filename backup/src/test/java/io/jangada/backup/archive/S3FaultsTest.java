package io.jangada.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;

import io.jangada.testing.FreePorts;
import io.jangada.testing.backup.AwsSettings;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/** The S3 target against a scripted server, for what a real one does not do on request. */
final class S3FaultsTest {
    private static final String TIMELINE = "00000000000000ab-20260101T000000Z-0000abcd/";
    private static final S3Location LOCATION = new S3Location("bucket", "p/");
    private static final S3Connection.Sources STANDARD = new S3Connection.Sources() {};

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();
    private final ExecutorService handlers = Executors.newCachedThreadPool();
    private volatile HttpHandler script = exchange -> respond(exchange, 500, "");
    private HttpServer server;
    private AwsSettings settings;
    private BackupTarget target;

    @BeforeEach
    void start() throws IOException {
        int port = FreePorts.free();
        server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(handlers);
        server.createContext(
                "/",
                exchange -> {
                    requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                    script.handle(exchange);
                });
        server.start();
        settings = new AwsSettings("http://127.0.0.1:" + port);
        target = new S3Target(LOCATION);
    }

    @AfterEach
    void stop() {
        testEnded.complete(true);
        target.close();
        settings.close();
        server.stop(0);
        handlers.close();
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private static String error(String code, String message) {
        return "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, message);
    }

    private void reopen(S3Connection.Sources sources, Duration timeout) {
        target = new S3Target(LOCATION, new S3Connection(sources, timeout), 1000);
    }

    private void list() throws IOException {
        target.list("", _ -> {});
    }

    @Test
    void truncatedDownloadFails() throws IOException {
        script =
                exchange -> {
                    exchange.sendResponseHeaders(200, 1000);
                    exchange.getResponseBody().write(new byte[400]);
                    exchange.getResponseBody().flush();
                    throw new IOException("closes the connection");
                };
        try (InputStream in = target.read("file")) {
            assertThatIOException()
                    .isThrownBy(in::readAllBytes)
                    .withMessageStartingWith("cannot read s3://bucket/p/file: ");
        }
    }

    @Test
    void serverThatStopsReadingTimesOut() {
        script = _ -> testEnded.join();
        reopen(STANDARD, Duration.ofSeconds(1));
        assertThatIOException()
                .isThrownBy(
                        () -> target.write("file", 5 << 20, out -> out.write(new byte[5 << 20])))
                .withMessage(
                        "cannot write s3://bucket/p/file: timed out after 1 s (server"
                                + " http://127.0.0.1:%d)",
                        server.getAddress().getPort());
    }

    @Test
    void refusedConnectionNamesTheServer() {
        int port = server.getAddress().getPort();
        server.stop(0);
        assertThatIOException()
                .isThrownBy(this::list)
                .withMessageEndingWith("(server http://127.0.0.1:%d)", port);
    }

    @Test
    void stalledDownloadTimesOut() {
        script =
                exchange -> {
                    exchange.sendResponseHeaders(200, 1000);
                    exchange.getResponseBody().flush();
                    testEnded.join();
                };
        reopen(STANDARD, Duration.ofSeconds(1));
        assertThatIOException()
                .isThrownBy(() -> target.read("file").readAllBytes())
                .withMessageContaining("timed out");
    }

    @Test
    void repeatsAPartAfterAServerError() throws IOException {
        AtomicBoolean hasFailed = new AtomicBoolean();
        LongAdder stored = new LongAdder();
        script =
                exchange -> {
                    long bytes =
                            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                    if (exchange.getRequestMethod().equals("POST")) {
                        respond(exchange, 200, "<Result><UploadId>u</UploadId></Result>");
                    } else if (!exchange.getRequestHeaders().containsKey("Content-MD5")) {
                        respond(exchange, 400, error("InvalidRequest", "no checksum"));
                    } else if (hasFailed.getAndSet(true)) {
                        stored.add(bytes);
                        respond(exchange, 200, "");
                    } else {
                        respond(exchange, 500, error("InternalError", "try again"));
                    }
                };
        target.write("file", 6 << 20, out -> out.write(new byte[6 << 20]));
        assertThat(stored.sum()).isEqualTo(6 << 20);
    }

    @Test
    void largestFileNeedsAtMostTenThousandPartsAndTwelveMebibytes() {
        long largest = 64L << 30;
        assertThat(S3Upload.partBytes(largest) * 10_000).isGreaterThanOrEqualTo(largest);
        assertThat(target.writeBufferBytes(largest))
                .isBetween(S3Upload.partBytes(largest), 12L << 20);
    }

    @Test
    void incompleteListingFails() {
        script = exchange -> respond(exchange, 200, "<R><IsTruncated>true</IsTruncated></R>");
        assertThatIOException().isThrownBy(this::list).withMessageContaining("names no next page");
        script = exchange -> respond(exchange, 200, "<html>Welcome</html>");
        assertThatIOException().isThrownBy(this::list).withMessageContaining("not an S3 listing");
    }

    @Test
    void messageHasNoSecretEvenIfTheServerEchoesIt() {
        settings.useSessionToken("hunter2");
        script =
                exchange ->
                        respond(
                                exchange,
                                400,
                                error("InvalidToken", "hunter2\n" + AwsSettings.SECRET_KEY));
        assertThatIOException()
                .isThrownBy(this::list)
                .withMessage("cannot list s3://bucket/p/: HTTP 400 InvalidToken: *** ***")
                .withNoCause();
    }

    @Test
    void namesAMissingRegionOrCredential() {
        reopen(
                new S3Connection.Sources() {
                    @Override
                    public Region region() {
                        throw SdkClientException.create("none");
                    }
                },
                Duration.ofMinutes(1));
        assertThatIOException().isThrownBy(this::list).withMessageContaining("set AWS_REGION");
        reopen(
                new S3Connection.Sources() {
                    @Override
                    public AwsCredentialsProvider credentials() {
                        return () -> {
                            throw SdkClientException.create("none");
                        };
                    }
                },
                Duration.ofMinutes(1));
        assertThatIOException()
                .isThrownBy(this::list)
                .withMessageContaining("set AWS_ACCESS_KEY_ID");
        assertThat(requests).isEmpty();
    }

    private static String upload(String name, int hoursOld) {
        return "<Upload><Key>p/%s</Key><UploadId>u</UploadId><Initiated>%s</Initiated></Upload>"
                .formatted(name, Instant.now().minus(Duration.ofHours(hoursOld)));
    }

    @Test
    void abortsOnlyItsOwnUploadsThatAreOlderThanADay() throws IOException {
        String first =
                "<R><IsTruncated>true</IsTruncated><NextKeyMarker>k</NextKeyMarker>"
                        + upload(TIMELINE + "a", 25)
                        + upload(TIMELINE + "young", 23)
                        + upload("foreign/file", 25)
                        + "</R>";
        String second = "<R>" + upload(TIMELINE + "b", 25) + "</R>";
        script =
                exchange -> {
                    if (exchange.getRequestMethod().equals("DELETE")) {
                        respond(exchange, 404, error("NoSuchUpload", "another member was faster"));
                    } else {
                        boolean isSecond =
                                exchange.getRequestURI().getQuery().contains("key-marker=k");
                        respond(exchange, 200, isSecond ? second : first);
                    }
                };
        target.discardAbandonedWrites();
        assertThat(requests)
                .filteredOn(request -> request.startsWith("DELETE"))
                .containsExactly(
                        "DELETE /bucket/p/" + TIMELINE + "a?uploadId=u",
                        "DELETE /bucket/p/" + TIMELINE + "b?uploadId=u");
    }

    @Test
    void discardingToleratesOnlyADeniedPermission() throws IOException {
        script = exchange -> respond(exchange, 403, error("AccessDenied", "no"));
        target.discardAbandonedWrites();
        script = exchange -> respond(exchange, 404, error("NoSuchBucket", "no"));
        assertThatIOException().isThrownBy(target::discardAbandonedWrites);
    }
}
