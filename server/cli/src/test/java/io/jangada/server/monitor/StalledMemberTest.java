package io.jangada.server.monitor;

import static io.jangada.server.etcd.ClientCommandsTest.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthCheckResponse;
import io.jangada.api.health.HealthGrpc;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** What an operator sees of three members, of which one follower's apply thread hangs. */
@Tag("long")
final class StalledMemberTest {
    private static final CompletableFuture<Void> RELEASED = new CompletableFuture<>();
    private static final List<TestMember> MEMBERS = new ArrayList<>();

    @TempDir private static Path folder;
    private static TestMember sick;
    private static TestMember well;

    @BeforeAll
    static void start() throws Exception {
        List<Integer> ports = FreePorts.free(3);
        for (int i = 0; i < ports.size(); i++) {
            MEMBERS.add(TestMember.launch(folder, ports, i, "--election-timeout=300"));
        }
        MEMBERS.forEach(TestMember::awaitReady);
        MEMBERS.forEach(TestMember::awaitLatestClusterVersion);
        well = MEMBERS.getFirst();
        long revision = well.replica().store().revision();
        awaitPage(well, "/can-stop", page -> page.statusCode() == 200);
        assertThat(well.replica().store().revision()).isEqualTo(revision);

        sick = MEMBERS.get(MEMBERS.get(1).replica().isLeader() ? 2 : 1);
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        var _ = sick.replica().node().query(() -> blocked.complete(null) ? RELEASED.join() : null);
        blocked.join();
    }

    @AfterAll
    static void stop() {
        RELEASED.complete(null);
        MEMBERS.forEach(TestMember::close);
    }

    private static HttpResponse<String> get(TestMember member, String path) {
        try {
            return member.http("GET", path);
        } catch (Exception failed) {
            throw new AssertionError(path, failed);
        }
    }

    private static void awaitPage(
            TestMember member, String path, Predicate<HttpResponse<String>> condition) {
        Await.sparingly(path, () -> condition.test(get(member, path)));
    }

    @Test
    void allowsToStopOnlyTheSickMember() {
        String missing =
                "\n  member m%d (%s) ".formatted(MEMBERS.indexOf(sick), sick.replica().self());
        HttpResponse<String> page = get(well, "/can-stop");
        assertThat(page.statusCode()).isEqualTo(503);
        assertThat(page.body()).contains("must not be stopped", missing);
        CommandResult refused =
                run(
                        well,
                        "member can-stop "
                                + well.replica().self()
                                + " --endpoints=127.0.0.1:"
                                + sick.address().getPort());
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.err().split(Pattern.quote(missing), -1)).as("%s", refused).hasSize(3);

        awaitPage(sick, "/can-stop", each -> each.statusCode() == 200);
        awaitPage(
                well,
                "/can-stop?member=" + sick.replica().self(),
                each -> each.statusCode() == 200);
        Await.sparingly(
                "the command allows the stop",
                () -> {
                    CommandResult result = run(sick, "member can-stop " + sick.replica().self());
                    return result.exit() == 0 && result.out().contains("can be stopped");
                });
    }

    @Test
    void everySurfaceNamesTheStage() throws Exception {
        String stage = "(stage: apply)";
        Await.sparingly(
                "the stall is found",
                () -> {
                    run(well, "put key value");
                    return get(sick, "/readyz").body().contains(stage);
                });

        for (String path : List.of("/readyz?verbose", "/readyz/linearizable_read")) {
            awaitPage(sick, path, page -> page.statusCode() == 503 && page.body().contains(stage));
        }
        awaitPage(sick, "/health", page -> page.body().endsWith(",\"stage\":\"apply\"}"));
        awaitPage(
                sick,
                "/metrics",
                page -> page.body().contains("jangada_stalled{stage=\"apply\"} 1"));
        assertThat(get(well, "/metrics").body()).contains("jangada_stalled{stage=\"apply\"} 0");
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            URI uri =
                    URI.create(
                            "http://127.0.0.1:" + sick.address().getPort() + "/console/api/state");
            HttpRequest state =
                    HttpRequest.newBuilder(uri)
                            .header("jangada-console", "1")
                            .POST(HttpRequest.BodyPublishers.ofString("{}"))
                            .build();
            assertThat(http.send(state, HttpResponse.BodyHandlers.ofString()).body())
                    .contains("\"stage\":\"apply\"");
        }
        assertThat(get(sick, "/metrics").body().lines())
                .contains("jangada_healthy 0", "jangada_ready 0", "jangada_disk_full 0");
        var grpc = HealthGrpc.newBlockingStub(sick.channel());
        Await.sparingly(
                "gRPC's health",
                () ->
                        grpc.check(HealthCheckRequest.getDefaultInstance()).getStatus()
                                == HealthCheckResponse.ServingStatus.NOT_SERVING);
        assertThat(get(sick, "/livez").statusCode()).isEqualTo(200);
        Await.sparingly("the status", () -> run(sick, "endpoint status").out().contains(stage));
        Await.sparingly(
                "the health",
                () -> run(sick, "endpoint health --command-timeout=500ms").err().contains(stage));
    }

    @Test
    void answersNoOtherQuestionThanWasAsked() throws Exception {
        for (String query :
                List.of("id=1", "member=", "member=0", "member=m1", "member=1&member=2")) {
            assertThat(get(sick, "/can-stop?" + query).statusCode()).as(query).isEqualTo(400);
        }
        assertThat(get(sick, "/can-stop?member=1").body()).contains("does not know it");
        assertThat(sick.http("POST", "/can-stop").statusCode()).isEqualTo(405);
        assertThat(run(well, "member can-stop 0").exit()).isEqualTo(1);
    }
}
