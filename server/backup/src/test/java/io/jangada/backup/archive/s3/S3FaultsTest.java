package io.jangada.backup.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;

import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.targets.TargetRetries;
import io.jangada.testing.FreePorts;
import io.jangada.testing.backup.AwsSettings;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The S3 target against a scripted server, for what a real one does not do on request. */
final class S3FaultsTest {
    private static final String TIMELINE = "00000000000000ab-20260101T000000Z-0000abcd/";
    private static final S3Location LOCATION = new S3Location("bucket", "p/");
    private static final S3Connection.Sources STANDARD = new S3Connection.Sources() {};

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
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
        target = new S3Target(LOCATION, S3Settings.of(Map.of()), TargetRetries.NONE);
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
        target =
                new S3Target(
                        LOCATION,
                        new S3Connection(
                                sources, S3Settings.of(Map.of()), timeout, TargetRetries.NONE),
                        1000);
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
                        return new S3CredentialChain(
                                failing("profile", "none"), failing("role", "denied"));
                    }
                },
                Duration.ofMinutes(1));
        assertThatIOException()
                .isThrownBy(this::list)
                .withMessageContainingAll(
                        "set AWS_ACCESS_KEY_ID", "[profile: failed: none] [role: failed: denied]");
        assertThat(requests).isEmpty();
    }

    private static S3CredentialChain.Source failing(String name, String cause) {
        return new S3CredentialChain.Source(
                name,
                () -> {
                    throw SdkClientException.create("failed", new IOException(cause));
                });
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
    void discardingToleratesAnyRefusal() throws IOException {
        script = exchange -> respond(exchange, 403, error("AccessDenied", "no"));
        target.discardAbandonedWrites();
        script = exchange -> respond(exchange, 404, error("NoSuchUpload", "no"));
        target.discardAbandonedWrites();
        assertThat(requests).hasSize(2);
    }

    private void retryFor(Duration timeout) {
        target =
                new S3Target(
                        LOCATION,
                        S3Settings.of(Map.of()),
                        new TargetRetries(timeout, timeout, warnings::add));
    }

    /** Closes the connection after {@code sent} bytes, unless the body is shorter. */
    private static void respondInPart(HttpExchange exchange, int status, String body, int sent)
            throws IOException {
        exchange.sendResponseHeaders(status, body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8), 0, Math.min(sent, body.length()));
        exchange.getResponseBody().flush();
        if (sent < body.length()) {
            throw new IOException("closes the connection");
        }
        exchange.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void downloadContinuesWhereItBrokeOff(boolean servesRanges) throws IOException {
        retryFor(Duration.ofMinutes(1));
        script =
                exchange -> {
                    String range = exchange.getRequestHeaders().getFirst("Range");
                    int offset = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
                    int first = servesRanges ? offset : 0;
                    respondInPart(
                            exchange,
                            first > 0 ? 206 : 200,
                            "0123456789".substring(first),
                            offset - first + 4);
                };
        assertThat(target.read("file")).hasContent("0123456789");
        assertThat(requests).hasSize(3);
    }

    @Test
    void downloadDoesNotMixTwoVersions() {
        retryFor(Duration.ofMinutes(1));
        script =
                exchange -> {
                    exchange.getResponseHeaders().add("ETag", "v" + requests.size());
                    respondInPart(exchange, 200, "0123456789", 5 * requests.size());
                };
        assertThatIOException()
                .isThrownBy(() -> target.read("file").readAllBytes())
                .withMessageContaining("was replaced");
    }

    @ParameterizedTest
    @CsvSource({"503, 1000", "200, 40", "200, 0"})
    void listingRepeatsOnlyTheFailedPage(int status, int sent) throws IOException {
        retryFor(Duration.ofMinutes(1));
        String page =
                "<R><IsTruncated>%b</IsTruncated><Contents><Key>p/%s</Key></Contents><NextContinuationToken>t</NextContinuationToken></R>";
        script =
                exchange -> {
                    if (!exchange.getRequestURI().getQuery().contains("continuation-token")) {
                        respond(exchange, 200, page.formatted(true, "a"));
                    } else if (warnings.isEmpty()) {
                        respondInPart(exchange, status, page.formatted(false, "b"), sent);
                    } else {
                        respond(exchange, 200, page.formatted(false, "b"));
                    }
                };
        List<String> names = new ArrayList<>();
        target.list("", names::add);
        assertThat(names).containsExactly("a", "b");
    }

    @Test
    void givesUpAtOnceOnARefusalAndLaterOnAnOutage() {
        retryFor(Duration.ofMillis(1));
        script = exchange -> respond(exchange, 403, error("AccessDenied", "no"));
        assertThatIOException().isThrownBy(this::list);
        assertThat(warnings).isEmpty();
        script = exchange -> respond(exchange, 500, "");
        assertThatIOException().isThrownBy(this::list).withMessageContaining("HTTP 500");
        assertThat(warnings).hasSize(1);
    }

    @Test
    void appliesTheProxyTheAddressingAndServerSideEncryption() throws IOException {
        int port = server.getAddress().getPort();
        settings = new AwsSettings("http://localhost:" + port);
        Map<String, String> environment =
                Map.of(
                        "HTTP_PROXY",
                        "http://u:p%40@127.0.0.1:" + port,
                        "JANGADA_S3_ADDRESSING",
                        "virtual",
                        "JANGADA_S3_SSE",
                        "aws:kms",
                        "JANGADA_S3_SSE_KMS_KEY_ID",
                        "mine");
        target = new S3Target(LOCATION, S3Settings.of(environment), TargetRetries.NONE);
        List<String> headers = new CopyOnWriteArrayList<>();
        script =
                exchange -> {
                    exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                    headers.add(
                            Stream.of(
                                            "Proxy-Authorization",
                                            "x-amz-server-side-encryption",
                                            "x-amz-server-side-encryption-aws-kms-key-id")
                                    .map(name ->
                                            String.valueOf(
                                                    exchange.getRequestHeaders().getFirst(name)))
                                    .collect(Collectors.joining(" ")));
                    respond(exchange, 200, "<Result><UploadId>u</UploadId></Result>");
                };
        target.write("small", 1, out -> out.write(0));
        target.write("large", 6 << 20, out -> out.write(new byte[6 << 20]));
        assertThat(requests).startsWith("PUT http://bucket.localhost:" + port + "/p/small");
        assertThat(headers.subList(0, 2)).containsOnly("Basic dTpwQA== aws:kms mine");
    }
}
