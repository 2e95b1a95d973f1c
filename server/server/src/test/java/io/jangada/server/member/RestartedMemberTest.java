package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthCheckResponse;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.server.StoreFiles;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What a member serves between its start and the moment when it has caught up. */
@Tag("long")
final class RestartedMemberTest {
    private static final String BEHIND = "etcdserver: this member is behind, nothing was done";
    private static final String NO_LEADER =
            "no leader is known; check that a majority of the members is running";
    private static final String STALE_READ = "{\"key\":\"aw==\",\"serializable\":true}";

    private final List<Integer> ports = FreePorts.free(2);

    @Test
    void servesOnlyOperatorsUntilItHasCaughtUp(@TempDir Path folder) throws Exception {
        try (TestMember first = TestMember.launch(folder, ports, 0);
                TestMember _ = TestMember.launch(folder, ports, 1)) {
            first.awaitReady();
            while (RawCalls.json(first, "/v3/kv/put", "{\"key\":\"aw==\"}").statusCode() != 200) {
                first.awaitReady(); // An election came in between.
            }
        }
        try (TestMember first = TestMember.launch(folder, ports, 0)) {
            assertServesProbes(first);
            assertRefusesEveryOtherMethod(first);
            for (String path : List.of("kv/range", "watch")) {
                HttpResponse<String> refused = RawCalls.json(first, "/v3/" + path, STALE_READ);
                assertThat(refused.statusCode()).as(path).isEqualTo(503);
                assertThat(refused.body()).contains(BEHIND);
            }
            assertThat(overWebSocket(first)).contains(BEHIND);
            try (TestMember _ = TestMember.launch(folder, ports, 1)) {
                first.awaitReady();
            }
            assertThat(RawCalls.json(first, "/v3/kv/range", STALE_READ).body())
                    .as("once it has caught up, also without a majority")
                    .contains("\"count\":\"1\"");
        }
    }

    @Test
    void statusWithoutAQuorumSaysHowMuchItLeavesOut(@TempDir Path folder) throws Exception {
        try (TestMember first = TestMember.launch(folder, ports, 0);
                TestMember _ = TestMember.launch(folder, ports, 1)) {
            first.awaitReady();
        }
        // A power cut can take what the store has not flushed, and the hint of the commit index.
        StoreFiles.delete(folder.resolve("m0"));
        Files.deleteIfExists(folder.resolve("m0/member/commit"));

        try (TestMember first = TestMember.launch(folder, ports, 0)) {
            assertThat(
                            MaintenanceGrpc.newBlockingStub(first.channel())
                                    .status(StatusRequest.getDefaultInstance())
                                    .getErrorsList())
                    .anyMatch(error ->
                            error.startsWith(
                                    first.replica().status().lastLogIndex()
                                            + " log entries are not yet applied"));
        }
    }

    private static void assertServesProbes(TestMember member) throws Exception {
        assertThat(
                        MaintenanceGrpc.newBlockingStub(member.channel())
                                .status(StatusRequest.getDefaultInstance())
                                .getErrorsList())
                .startsWith("etcdserver: no leader")
                .endsWith("not ready: " + NO_LEADER);
        assertThat(
                        HealthGrpc.newBlockingStub(member.channel())
                                .check(HealthCheckRequest.getDefaultInstance())
                                .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.NOT_SERVING);
        assertThat(member.body("/metrics")).contains("etcd_server_has_leader 0");
        assertThat(member.body("/livez")).isEqualTo("ok\n");
        assertThat(member.http("GET", "/health?serializable=true").statusCode()).isEqualTo(200);
        assertThat(member.body("/readyz?exclude=linearizable_read"))
                .contains("[-]serializable_read failed: " + NO_LEADER);
    }

    private static void assertRefusesEveryOtherMethod(TestMember member) {
        Map<String, CompletableFuture<Status>> calls = new TreeMap<>();
        Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName)
                .filter(name -> !name.matches(".*/(Status|Snapshot|Hash|HashKV|Authenticate)"))
                .forEach(name ->
                        calls.put(
                                name,
                                RawCalls.grpc(
                                        member.channel(),
                                        name,
                                        new Metadata(),
                                        Empty.getDefaultInstance())));
        calls.forEach((name, call) -> {
            assertThat(call.join().getCode()).as(name).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(call.join().getDescription()).as(name).isEqualTo(BEHIND);
        });
    }

    private static String overWebSocket(TestMember member) throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        WebSocket.Listener listener =
                new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(
                            WebSocket from, CharSequence text, boolean last) {
                        first.complete(text.toString());
                        return first;
                    }
                };
        HttpClient http = HttpClient.newHttpClient();
        try {
            URI uri = URI.create("ws://127.0.0.1:" + member.address().getPort() + "/v3/kv/range");
            var _ =
                    http.newWebSocketBuilder()
                            .buildAsync(uri, listener)
                            .join()
                            .sendText(STALE_READ, true);
            return first.get(60, TimeUnit.SECONDS);
        } finally {
            http.shutdownNow();
        }
    }

    /** The calls arrive before the election, and are checked against the state after it. */
    @Test
    void authorizesCallsThatWaitedForTheStart(@TempDir Path folder) throws Exception {
        try (TestMember member =
                TestMember.launch(folder, ports.subList(0, 1), 0, "--bcrypt-cost=4")) {
            member.awaitReady();
            member.enableAuth();
        }
        try (TestMember member =
                TestMember.launch(folder, ports.subList(0, 1), 0, "--election-timeout=2000")) {
            String response;
            do {
                response = RawCalls.json(member, "/v3/maintenance/defragment", "{}").body();
            } while (response.contains(BEHIND));
            assertThat(response).contains("etcdserver: user name is empty");
        }
    }

    @Test
    void authorizesAnAdministrativeCallWhenItsRequestIsComplete(@TempDir Path folder)
            throws Exception {
        try (TestMember member = TestMember.start(folder, "--bcrypt-cost=4");
                Socket socket =
                        new Socket(member.address().getAddress(), member.address().getPort())) {
            socket.setSoTimeout(60_000);
            OutputStream out = socket.getOutputStream();
            String head =
                    "POST /v3/maintenance/hash HTTP/1.1\r\nHost: 127.0.0.1\r\n"
                            + "Connection: close\r\nContent-Length: 2\r\n\r\n{";
            out.write(head.getBytes(StandardCharsets.UTF_8));
            member.enableAuth();
            out.write('}');
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("etcdserver: user name is empty");
        }
    }

    @Test
    void writesACheckpointWhenItStopsAfterManyEntries(@TempDir Path folder) throws Exception {
        long applied;
        try (TestMember member = TestMember.launch(folder, ports.subList(0, 1), 0)) {
            writeEnoughForACheckpoint(member);
            applied = member.replica().status().lastApplied();
        }
        try (TestMember member = TestMember.launch(folder, ports.subList(0, 1), 0)) {
            assertThat(member.replica().status().snapshotIndex()).isGreaterThanOrEqualTo(applied);
        }
    }

    @Test
    @Tag("long")
    void logsAStopWhoseCheckpointTimesOut(@TempDir Path folder) throws Exception {
        CompletableFuture<String> logged = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender =
                new AppenderBase<>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        if (event.getFormattedMessage().contains("checkpoint")) {
                            logged.complete(event.getFormattedMessage());
                        }
                    }
                };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(MemberServer.class);
        log.setLevel(Level.INFO);
        log.addAppender(appender);
        try (TestMember member = TestMember.launch(folder, ports.subList(0, 1), 0)) {
            writeEnoughForACheckpoint(member);
            // The query holds the apply thread, which would capture the checkpoint.
            CompletableFuture<Boolean> held = new CompletableFuture<>();
            var _ =
                    member.replica()
                            .node()
                            .query(() -> {
                                held.complete(true);
                                return logged.join();
                            });
            Await.until(held::isDone);

            member.stop();

            assertThat(logged)
                    .isCompletedWithValue(
                            "stopping without a new checkpoint (TIMED_OUT); the next start replays"
                                    + " the log");
        } finally {
            logged.complete("");
            log.detachAppender(appender);
            log.setLevel(null);
        }
    }

    private static void writeEnoughForACheckpoint(TestMember member) throws Exception {
        member.awaitReady();
        member.awaitLatestClusterVersion();
        KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(member.channel());
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        for (int sent = 0; sent < MemberServer.CHECKPOINT_ENTRIES_MIN + 500; sent += 100) {
            for (Future<?> response : Stream.generate(() -> kv.put(put)).limit(100).toList()) {
                response.get();
            }
        }
    }
}
