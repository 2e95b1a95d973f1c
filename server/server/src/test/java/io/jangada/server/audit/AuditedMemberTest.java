package io.jangada.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.AuthDisableRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.MemberAddResponse;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.client.Client;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.server.config.StartupException;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.RawHttp2Client;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.frontend.TestHttpServer;
import io.jangada.testing.tls.TestCertificates;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2Headers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a whole member writes to its audit log. */
final class AuditedMemberTest {
    private static final String VALUE = "hidden-value";
    private static final String PASSWORD = "hidden-password";

    @TempDir Path folder;

    private Path file() {
        return folder.resolve("audit.log");
    }

    private TestMember start(String... more) throws Exception {
        List<String> flags =
                new ArrayList<>(List.of("--audit-log-path=" + file(), "--bcrypt-cost=4"));
        flags.addAll(List.of(more));
        return TestMember.start(folder.resolve("data"), flags.toArray(String[]::new));
    }

    private String text() {
        try {
            return Files.readString(file()).replace('"', '\'');
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private List<String> lines(String... parts) {
        return text().lines()
                .filter(line -> Arrays.stream(parts).allMatch(line::contains))
                .toList();
    }

    private void awaitLines(String... parts) {
        Await.until("a line with " + List.of(parts), () -> !lines(parts).isEmpty());
    }

    private void awaitLine(String... parts) {
        awaitLines(parts);
        assertThat(lines(parts)).as("%s in%n%s", List.of(parts), text()).hasSize(1);
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(VALUE)).build();
    }

    private static String jsonPut(String key) {
        return "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64(key), base64(VALUE));
    }

    private static String login(TestMember member, String user, String password) {
        return AuthGrpc.newBlockingStub(member.channel())
                .authenticate(
                        AuthenticateRequest.newBuilder()
                                .setName(user)
                                .setPassword(password)
                                .build())
                .getToken();
    }

    private static Metadata token(String token) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return metadata;
    }

    private static Status.Code call(
            TestMember member, String method, Metadata metadata, Message request) {
        return RawCalls.grpc(member.channel(), "etcdserverpb." + method, metadata, request)
                .join()
                .getCode();
    }

    private static void overWebSocket(
            TestMember member, String path, String token, String request, Runnable whileOpen) {
        HttpClient http = HttpClient.newHttpClient();
        try {
            http.newWebSocketBuilder()
                    .header("authorization", token)
                    .buildAsync(
                            URI.create("ws://127.0.0.1:" + member.address().getPort() + path),
                            new WebSocket.Listener() {})
                    .join()
                    .sendText(request, true)
                    // A member that refuses the socket may have closed it by now.
                    .exceptionally(_ -> null)
                    .join();
            whileOpen.run();
        } finally {
            http.shutdownNow();
        }
    }

    /** A summary throws if its message lacks a field that it is to show. */
    private static void assertEveryShownFieldExists(TestMember member) throws Exception {
        List<Message> messages =
                new ArrayList<>(
                        List.of(
                                WatchCreateRequest.getDefaultInstance(),
                                LeaseGrantResponse.getDefaultInstance(),
                                MemberAddResponse.getDefaultInstance()));
        member.services().methods().forEach(method -> messages.add(method.requestPrototype()));
        messages.forEach(RequestSummary::of);
        assertThat(messages.stream().map(message -> message.getDescriptorForType().getName()))
                .containsAll(RequestSummary.SHOWN.keySet());
    }

    @Test
    void recordsChangesOnEveryTransportAndClassifiesEveryMethod() throws Exception {
        try (TestMember member = start()) {
            assertThat(
                            member.services().methods().stream()
                                    .filter(method ->
                                            MethodKind.of(method.name()) == MethodKind.ADMIN)
                                    .map(method -> method.descriptor().getBareMethodName()))
                    .as("the methods that MethodKind need not list")
                    .containsExactlyInAnyOrder(
                            """
                            Compact MemberAdd MemberRemove MemberUpdate MemberPromote
                            Alarm Defragment Hash HashKV Snapshot MoveLeader Downgrade
                            AuthEnable AuthDisable UserAdd UserDelete UserChangePassword
                            UserGrantRole UserRevokeRole RoleAdd RoleDelete
                            RoleGrantPermission RoleRevokePermission MemberReadmit BackupNow
                            RevisionAt
                            Verify Promote Switchover Cancel Rejoin Fence Probe
                            """
                                    .split("\\s"));
            assertEveryShownFieldExists(member);
            assertThat(MethodKind.of("some.New/Method")).isEqualTo(MethodKind.ADMIN);

            var kv = KVGrpc.newBlockingStub(member.channel());
            long revision = kv.put(put("a")).getHeader().getRevision();
            awaitLine(
                    "'kind':'change','address':'127.0.0.1','transport':'grpc','operation':'etcdserverpb.KV/Put','keys':[{'op':'put','key':'a'}],'revision':"
                            + revision
                            + ",'outcome':'ok'}");
            RawCalls.json(member, "/v3/kv/put", jsonPut("b"));
            awaitLine("'transport':'json'", "'key':'b'", "'outcome':'ok'");
            overWebSocket(
                    member,
                    "/v3/kv/put",
                    "none",
                    jsonPut("c"),
                    () -> awaitLine("'transport':'websocket'", "'key':'c'", "'outcome':'ok'"));
            RawCalls.json(
                    member,
                    "/console/api/kv/txn",
                    "{\"success\":[{\"request_put\":" + jsonPut("d") + "}]}",
                    "jangada-console",
                    "1");
            awaitLine("'transport':'console'", "'key':'d','branch':'success'", "'succeeded':true");

            long lease =
                    LeaseGrpc.newBlockingStub(member.channel())
                            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                            .getID();
            awaitLine("LeaseGrant", "'lease':'" + Long.toHexString(lease), "'ttl':600");

            // This response is streamed, and so has no header that an observer could read.
            kv.put(put("e").toBuilder().setValue(ByteString.copyFrom(new byte[1 << 20])).build());
            revision =
                    kv.deleteRange(
                                    DeleteRangeRequest.newBuilder()
                                            .setKey(bytes("a"))
                                            .setRangeEnd(bytes("z"))
                                            .setPrevKv(true)
                                            .build())
                            .getHeader()
                            .getRevision();
            kv.range(RangeRequest.newBuilder().setKey(bytes("unlogged")).build());
            member.http("GET", "/health");
            kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
            member.stop();
            assertThat(lines("'key':'a','range_end':'z'", "'revision':" + revision, "'deleted':5"))
                    .hasSize(1);
            assertThat(lines("'kind':'admin'", "'compact_revision':" + revision)).hasSize(1);
            assertThat(lines()).hasSize(8);
            assertThat(text()).doesNotContain(VALUE, base64(VALUE));
        }
    }

    @Test
    void recordsUsersLoginsReadsAndDenialsWithoutSecrets() throws Exception {
        try (TestMember member = start("--audit-log-reads")) {
            member.enableAuth();
            String root = login(member, "root", "secret");
            call(
                    member,
                    "Auth/UserAdd",
                    token(root),
                    AuthUserAddRequest.newBuilder().setName("eve").setPassword(PASSWORD).build());
            awaitLine(
                    "'kind':'admin','user':'root'", "UserAdd", "'details':{'user':'eve'}", "'ok'");
            String eve = login(member, "eve", PASSWORD);
            awaitLine("'kind':'login','user':'eve'", "'ok'");
            assertThatThrownBy(() -> login(member, "eve", PASSWORD + "2"))
                    .isInstanceOf(StatusRuntimeException.class);
            awaitLine(
                    "'kind':'login','address'",
                    "'user':'eve'",
                    "'refused'",
                    "authentication failed");

            call(member, "KV/Put", token(eve), put("denied"));
            awaitLine("'user':'eve'", "'key':'denied'", "'refused','code':'PERMISSION_DENIED'");
            call(
                    member,
                    "Cluster/MemberRemove",
                    token(eve),
                    MemberRemoveRequest.newBuilder().setID(255).build());
            awaitLine("'user':'eve'", "'member':'ff'", "PERMISSION_DENIED");
            call(member, "KV/Put", token("hidden-token.1"), put("x"));
            awaitLine("KV/Put", "'refused','code':'UNAUTHENTICATED'");

            String watch = "{\"create_request\":{\"key\":\"" + base64("w") + "\"}}";
            overWebSocket(
                    member,
                    "/v3/watch",
                    eve,
                    watch,
                    () ->
                            awaitLine(
                                    "'user':'eve'",
                                    "'op':'watch','key':'w'",
                                    "'refused','code':'PERMISSION_DENIED'"));
            overWebSocket(
                    member,
                    "/v3/watch",
                    root,
                    watch,
                    () -> awaitLine("'user':'root'", "'op':'watch','key':'w'", "'ok'"));
            call(
                    member,
                    "KV/Range",
                    token(root),
                    RangeRequest.newBuilder().setKey(bytes("r")).build());
            awaitLine("'kind':'read','user':'root'", "'key':'r'", "'revision':1", "'ok'");
            RawCalls.json(
                    member,
                    "/console/api/kv/range",
                    "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(base64("p"), base64("q")),
                    "jangada-console",
                    "1",
                    "authorization",
                    root);
            awaitLine("'user':'root'", "'console'", "'key':'p','range_end':'q'", "'ok'");

            String hash = base64("hidden-hash");
            call(
                    member,
                    "Auth/UserChangePassword",
                    token(root),
                    AuthUserChangePasswordRequest.newBuilder()
                            .setName("eve")
                            .setHashedPassword(hash)
                            .build());
            awaitLine("UserChangePassword");
            // The call ends its own token.
            call(member, "Auth/AuthDisable", token(root), AuthDisableRequest.getDefaultInstance());
            awaitLine("'user':'root'", "AuthDisable", "'ok'");
            assertThat(text()).doesNotContain("hidden", "secret", hash, root, eve, "$2");
        }
    }

    @Test
    void recordsRefusalsBeforeTheChecks() throws Exception {
        try (TestMember member = start("--max-request-bytes=1000")) {
            call(
                    member,
                    "KV/Put",
                    new Metadata(),
                    put("big").toBuilder()
                            .setValue(ByteString.copyFrom(new byte[600 << 10]))
                            .build());
            awaitLine("KV/Put", "'refused'", "grpc: received message larger than max");
            call(member, "KV/Hidden", new Metadata(), put("x"));
            awaitLine(
                    "'transport':'grpc','outcome':'refused','code':'UNIMPLEMENTED','error':'unknown"
                            + " method'");
            RawCalls.json(member, "/v3/lease/grant", "{\"TTL\":\"" + VALUE + "\"}");
            awaitLine("LeaseGrant", "'refused','code':'INVALID_ARGUMENT'");
            RawCalls.json(member, "/console/api/kv/txn?token=hidden", "{}");
            awaitLine("'transport':'console','operation':'etcdserverpb.KV/Txn'", "HTTP 403");
            overWebSocket(
                    member,
                    "/v3/hidden",
                    "none",
                    "{}",
                    () -> awaitLine("a WebSocket for an unknown path"));
            try (Socket socket =
                    new Socket(member.address().getAddress(), member.address().getPort())) {
                socket.getOutputStream()
                        .write("hidden nonsense\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                awaitLine("'refused'", "HTTP 400");
            }
            assertThat(text()).doesNotContainIgnoringCase("hidden");
        }
    }

    @Test
    void recordsCallsThatAreShedForOverload() throws Exception {
        try (TestMember member = start();
                RawHttp2Client raw = new RawHttp2Client(member.address());
                Reservation all = member.memory().newClient().newReservation(MemoryKind.CALLS)) {
            TestHttpServer.takeAllSlots(member.memory());
            all.forceResize(member.memory().freeBytes(MemoryKind.CALLS));
            // The first calls of a connection get the headroom, and keep it because they have no
            // body.
            for (int i = 0; i < 64; i++) {
                Http2Headers headers =
                        new DefaultHttp2Headers()
                                .method("POST")
                                .scheme("http")
                                .path("/etcdserverpb.KV/Put")
                                .add("content-type", "application/grpc");
                var _ = raw.send(List.of(new DefaultHttp2HeadersFrame(headers)));
            }
            awaitLines("KV/Put", "'refused'", "etcdserver: too many requests");
        }
    }

    @Test
    void saysThatTheOutcomeOfAnAbandonedWriteIsUnknown() throws Exception {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (TestMember member = start();
                RawHttp2Client raw = new RawHttp2Client(member.address())) {
            try {
                CompletableFuture<Boolean> held = new CompletableFuture<>();
                var _ = member.replica().node().query(() -> held.complete(true) && release.join());
                held.join();
                var cancelled = KVGrpc.newFutureStub(member.channel()).put(put("cancelled"));
                Await.until(() -> member.replica().node().metrics().pendingProposalBytes() > 0);
                cancelled.cancel(true);
                awaitLine("'key':'cancelled'", "'outcome':'unknown'");
                RawCalls.withTimeout(raw, KVGrpc.getPutMethod(), "1S", put("late")).join();
                awaitLine("'key':'late'", "'outcome':'unknown','code':'DEADLINE_EXCEEDED'");
            } finally {
                release.complete(true);
            }
            assertThat(
                            KVGrpc.newBlockingStub(member.channel())
                                    .range(
                                            RangeRequest.newBuilder()
                                                    .setKey(bytes("cancelled"))
                                                    .build())
                                    .getCount())
                    .isEqualTo(1);
            member.stop();
            assertThat(lines()).hasSize(2);
        }
    }

    @Test
    void recordsCertificatesAndFailedHandshakes() throws Exception {
        TestCertificates files = new TestCertificates(folder).member("db").client("ann");
        files.rotateAuthority();
        files.client("stranger");
        try (TestMember member =
                        start(
                                files.clientTlsFlags(
                                                "db",
                                                "--client-cert-auth",
                                                "--trusted-ca-file=" + files.file("ca.crt"))
                                        .toArray(String[]::new));
                Client ann = files.clientBuilder(member.address(), "ann").build();
                Client stranger =
                        files.clientBuilder(member.address(), "stranger")
                                .timeout(Duration.ofSeconds(1))
                                .build()) {
            ann.users().add("bob", PASSWORD);
            awaitLine("'user':'ann','certificate':'ann'", "UserAdd");
            assertThatThrownBy(() -> stranger.users().add("mallory", PASSWORD))
                    .isInstanceOf(RuntimeException.class);
            awaitLines("'kind':'connection','address':'127.0.0.1'", "the TLS handshake failed");
        }
    }

    @Test
    void rotatesAsTheFlagsSay() throws Exception {
        try (TestMember member =
                start("--audit-log-max-bytes=1048576", "--audit-log-max-files=2")) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < 11; i++) {
                txn.addSuccessBuilder()
                        .getRequestDeleteRangeBuilder()
                        .setKey(bytes(i + "%".repeat(1000)));
            }
            for (int i = 0; i < 70; i++) {
                KVGrpc.newBlockingStub(member.channel()).txn(txn.build());
            }
        }
        assertThat(folder.toFile().list())
                .containsExactlyInAnyOrder("data", "audit.log", "audit.log.1");
        assertThat(Files.size(folder.resolve("audit.log.1"))).isBetween(900_000L, 1L << 20);
    }

    @Test
    void unusablePathFailsTheStart() {
        assertThatThrownBy(() ->
                        TestMember.start(folder.resolve("data"), "--audit-log-path=" + folder))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("as the audit log: it is not a regular file");
        assertThatThrownBy(() -> TestMember.start(folder.resolve("data"), "--audit-log-path=-"))
                .hasMessageContaining("must name a file");
    }
}
