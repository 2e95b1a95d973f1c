package io.jangada.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.backup.archive.upload.BackupStatus;
import io.jangada.raft.Bytes;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Identity;
import io.jangada.tls.Trust;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** The routes and guards of the web console. The tests in web/e2e/console use it in a browser. */
@Tag("long")
final class ConsoleTest {
    private static final String HEADER = "jangada-console";

    @TempDir private Path directory;
    private HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String scheme = "http";

    @AfterEach
    void closeClient() {
        http.shutdownNow();
    }

    @Test
    void servesFilesWithSecurityHeadersAndEtag() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            for (String path :
                    List.of("/console", "/console/", "/console/static/console/main.js")) {
                HttpResponse<String> file = get(member, path);
                assertThat(file.statusCode()).as(path).isEqualTo(200);
                assertThat(header(file, "content-security-policy"))
                        .contains("default-src 'none'", "frame-ancestors 'none'");
                assertThat(header(file, "cache-control")).isEqualTo("no-cache");
                assertThat(get(member, path, "if-none-match", header(file, "etag")).statusCode())
                        .isEqualTo(304);
            }
            assertThat(get(member, "/console/static/shared/../WebAssets.class").statusCode())
                    .isEqualTo(404);
            assertThat(post(member, "/console", "").statusCode()).isEqualTo(405);
        }
    }

    @Test
    void refusesCallWithoutConsoleHeader() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            assertThat(post(member, "/console/api/state", "").statusCode()).isEqualTo(403);
            HttpResponse<String> accepted = call(member, "state", "");
            assertThat(accepted.statusCode()).isEqualTo(200);
            assertThat(header(accepted, "cache-control")).isEqualTo("no-store");
        }
    }

    @Test
    void refusesCallFromOtherOrigin() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            for (String origin : List.of("http://127.0.0.1:1", "null")) {
                assertThat(call(member, "state", "", "origin", origin).statusCode()).isEqualTo(403);
            }
            assertThat(call(member, "state", "", "origin", url(member, "")).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void refusesCallThatBrowserMarksAsCrossOrigin() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            for (String site : List.of("cross-site", "same-site", "none")) {
                assertThat(call(member, "state", "", "sec-fetch-site", site).statusCode())
                        .isEqualTo(403);
            }
        }
    }

    @Test
    void grantsNoPreflight() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            HttpResponse<String> preflight = member.http("OPTIONS", "/console/api/kv/txn");
            assertThat(preflight.statusCode()).isEqualTo(403);
            assertThat(header(preflight, "access-control-allow-origin")).isEmpty();
        }
    }

    @Test
    void isAbsentWhenDisabled() throws Exception {
        try (TestMember member = TestMember.start(directory, "--enable-console=false")) {
            assertThat(get(member, "/console").statusCode()).isEqualTo(404);
            assertThat(call(member, "state", "").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void isAbsentFromMetricsPort() throws Exception {
        int port = FreePorts.free();
        try (TestMember member =
                TestMember.start(directory, "--listen-metrics-urls=http://127.0.0.1:" + port)) {
            assertThat(member.http("GET", port, "/console").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void servesOnlyStateWithoutGateway() throws Exception {
        try (TestMember member = TestMember.start(directory, "--enable-grpc-gateway=false")) {
            assertThat(call(member, "state", "").statusCode()).isEqualTo(200);
            for (String path :
                    List.of("keys/list", "kv/range", "kv/txn", "maintenance/snapshot", "top")) {
                assertThat(call(member, path, "").statusCode()).as(path).isEqualTo(404);
            }
        }
    }

    @Test
    void servesStateWithoutQuorum() throws Exception {
        try (TestMember member = TestMember.startWithoutQuorum(directory)) {
            List<JsonElement> members =
                    json(call(member, "state", "")).getAsJsonArray("members").asList();
            assertThat(members).hasSize(3);
            assertThat(members).filteredOn(each -> each.getAsJsonObject().has("report")).hasSize(1);
        }
    }

    @Test
    void omitsUrlsUntilCaughtUp() throws Exception {
        try (TestMember member = TestMember.startWithoutQuorum(directory)) {
            assertThat(json(call(member, "state", "")).toString()).doesNotContain("http://");
        }
    }

    @Test
    void showsBackupTargetAndErrorOnlyToRoot(@TempDir Path target) throws Exception {
        try (TestMember member =
                TestMember.start(directory, "--bcrypt-cost=4", "--backup-to=" + target)) {
            api(member, "auth/user/add", "{'name':'u','password':'p'}");
            member.enableAuth();

            assertThat(stateAs(member, "root", "secret")).contains(target.toString());
            assertThat(stateAs(member, "u", "p"))
                    .contains("lagMillis")
                    .doesNotContain(target.toString());
        }
        BackupStatus failing =
                new BackupStatus(
                        "s3://b", true, Duration.ZERO, 0, null, null, "no s3://b", 1, 0, null, 0);
        assertThat(ConsoleJson.encode(BackupReport.of(failing).withoutTargetAndError()).text())
                .contains("\"failing\":true")
                .doesNotContain("s3://b");
    }

    @Test
    void hidesBackupTargetUntilUsersAreKnown(@TempDir Path target) throws Exception {
        try (TestMember member =
                TestMember.startWithoutQuorum(directory, "--backup-to=" + target)) {
            assertThat(call(member, "state", "").body())
                    .contains("lagMillis")
                    .doesNotContain(target.toString());
        }
    }

    @Test
    void readsReportsOfOlderAndNewerReleases() {
        String older = "{'role':'LEADER','term':'2','alarms':[],'followers':[]}";
        for (String json : List.of(older, older.replace("}", ",'later':{'a':'1'}}"))) {
            MemberReport report =
                    ConsoleJson.decode(Bytes.utf8(json.replace('\'', '"')), MemberReport.class);
            assertThat(report.redacted().term()).isEqualTo(2);
            assertThat(report.backup()).isNull();
        }
    }

    private String stateAs(TestMember member, String user, String password) throws Exception {
        JsonObject login =
                api(
                        member,
                        "auth/authenticate",
                        "{'name':'" + user + "','password':'" + password + "'}");
        return call(member, "state", "", "authorization", login.get("token").getAsString()).body();
    }

    @Test
    void timelineShowsSnapshotsButNotHashes() throws Exception {
        try (TestMember member = TestMember.start(directory, "--snapshot-count=50")) {
            api(member, "maintenance/hash", "{}");
            assertThat(call(member, "state", "").body()).doesNotContain("SNAPSHOT_TAKEN");

            for (int i = 0; !call(member, "state", "").body().contains("SNAPSHOT_TAKEN"); i++) {
                assertThat(i).as("writes without a snapshot").isLessThan(5_000);
                put(member, "key");
            }
        }
    }

    @Test
    void pollsShareOneRoundOfRequestsToPeers() throws Exception {

        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free(), FreePorts.free());
        try (TestMember member = TestMember.launch(directory, ports, 0);
                TestMember peer = TestMember.launch(directory, ports, 1)) {
            member.awaitReady();
            peer.awaitReady();
            AtomicLong clock = new AtomicLong();
            AtomicInteger requests = new AtomicInteger();
            PeerReports reports =
                    new PeerReports(
                            member.replica(),
                            (_, _, _, callback) -> {
                                requests.incrementAndGet();
                                callback.accept(Bytes.utf8("not JSON"));
                            },
                            clock::get,
                            () -> null);

            assertThat(reports.collect().get()).isSameAs(reports.collect().get());
            assertThat(requests).hasValue(2);

            clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
            assertThat(reports.collect().get().reports()).isEmpty();
            assertThat(requests).hasValue(4);
        }
    }

    @Test
    void checksPermissionsLikeApi() throws Exception {
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4")) {
            put(member, "a/1");
            api(member, "auth/role/add", "{'name':'r'}");
            api(member, "auth/role/grant", "{'name':'r','perm':" + range("a/", "a0", "x") + "}");
            api(member, "auth/user/add", "{'name':'u','password':'p'}");
            api(member, "auth/user/grant", "{'user':'u','role':'r'}");
            member.enableAuth();
            JsonObject login = api(member, "auth/authenticate", "{'name':'u','password':'p'}");
            String[] token = {"authorization", login.get("token").getAsString()};

            assertThat(
                            json(call(member, "kv/range", range("a/", "a0", "x"), token))
                                    .getAsJsonArray("kvs"))
                    .hasSize(1);
            assertThat(call(member, "kv/range", range("a/", "a0", "x")).body())
                    .contains("user name is empty");
            for (String path :
                    List.of(
                            "kv/range",
                            "kv/compaction",
                            "cluster/member/promote",
                            "cluster/member/remove",
                            "cluster/member/readmit",
                            "top",
                            "maintenance/snapshot",
                            "maintenance/transfer-leadership")) {
                assertThat(call(member, path, range("a/", "b0", "revision"), token).body())
                        .as(path)
                        .contains("permission denied");
            }
            assertThat(call(member, "auth/user/list", "", token).statusCode()).isEqualTo(404);
            assertThat(call(member, "state", "", "authorization", "stale.1").body())
                    .contains("invalid auth token");
        }
    }

    @Test
    void ignoresCertificateByDefault(@TempDir Path folder) throws Exception {
        TestCertificates certificates = new TestCertificates(folder).member("db");
        certificates.client("root");
        try (TestMember member =
                TestMember.start(
                        directory, certificates.secureSingleMemberFlags(FreePorts.free()))) {
            useCertificate(certificates, "root");
            for (String path : List.of("state", "kv/range", "maintenance/snapshot")) {
                assertThat(call(member, path, range("a", "b", "x")).body())
                        .as(path)
                        .contains("permission denied");
            }
        }
    }

    @Test
    void acceptsCertificateAsUserWithFlag(@TempDir Path folder) throws Exception {
        TestCertificates certificates = new TestCertificates(folder).member("db");
        certificates.client("root", "app");
        List<String> flags =
                new ArrayList<>(List.of(certificates.secureSingleMemberFlags(FreePorts.free())));
        flags.add("--console-cert-login");
        try (TestMember member = TestMember.start(directory, flags.toArray(String[]::new))) {
            useCertificate(certificates, "root");
            assertThat(call(member, "state", "").statusCode()).isEqualTo(200);
            assertThat(post(member, "/v3/maintenance/status", "", HEADER, "1").statusCode())
                    .isEqualTo(403);

            useCertificate(certificates, "app");
            assertThat(call(member, "state", "").body()).contains("permission denied");
            assertThat(call(member, "kv/range", range("a", "b", "x")).body())
                    .contains("permission denied");
        }
    }

    private void useCertificate(TestCertificates certificates, String user) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {
                    Identity.of(certificates.file(user + ".crt"), certificates.file(user + ".key"))
                },
                new TrustManager[] {Trust.insecureTrustAll()},
                null);
        http.shutdownNow();
        http = HttpClient.newBuilder().sslContext(context).build();
        scheme = "https";
    }

    /** Returns a request for a range, in which a further field has the value 2. */
    private static String range(String key, String end, String field) {
        return "{\"key\":\"%s\",\"range_end\":\"%s\",\"%s\":2}"
                .formatted(encode(key), encode(end), field);
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static JsonObject json(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private void put(TestMember member, String key) throws Exception {
        api(member, "kv/put", "{'key':'" + encode(key) + "'}");
    }

    private JsonObject api(TestMember member, String path, String body) throws Exception {
        return json(post(member, "/v3/" + path, body.replace('\'', '"')));
    }

    private HttpResponse<String> call(
            TestMember member, String path, String body, String... headers) throws Exception {
        return send(
                request(member, "/console/api/" + path, headers)
                        .header(HEADER, "1")
                        .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private HttpResponse<String> post(
            TestMember member, String path, String body, String... headers) throws Exception {
        return send(request(member, path, headers).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private HttpResponse<String> get(TestMember member, String path, String... headers)
            throws Exception {
        return send(request(member, path, headers));
    }

    private HttpRequest.Builder request(TestMember member, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url(member, path)));
        return headers.length == 0 ? request : request.headers(headers);
    }

    private String url(TestMember member, String path) {
        return scheme + "://127.0.0.1:" + member.address().getPort() + path;
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
