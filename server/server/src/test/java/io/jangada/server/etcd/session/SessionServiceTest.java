package io.jangada.server.etcd.session;

import static io.jangada.testing.server.SessionCalls.attempt;
import static io.jangada.testing.server.SessionCalls.kv;
import static io.jangada.testing.server.SessionCalls.open;
import static io.jangada.testing.server.SessionCalls.overwriteInFailureBranch;
import static io.jangada.testing.server.SessionCalls.put;
import static io.jangada.testing.server.SessionCalls.text;
import static io.jangada.testing.server.SessionCalls.version;
import static io.jangada.testing.server.SessionCalls.withHeaders;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.Empty;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.authpb.Permission;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.jangadapb.SessionCheckRequest;
import io.jangada.api.jangadapb.SessionCheckResponse;
import io.jangada.api.jangadapb.SessionCloseRequest;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.jangadapb.SessionOpenRequest;
import io.jangada.api.jangadapb.SessionOpenResponse;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderKey;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ResignRequest;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.UnlockRequest;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;
import io.jangada.testing.server.SessionCalls.Rejection;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sessions on one member, for a client that opts in by metadata. */
@SuppressWarnings("NullAway.Init") // Each test starts the member with its own flags.
@Tag("long")
final class SessionServiceTest {
    private static final String UNKNOWN_SESSION = "0".repeat(32);
    private static final String LARGE = "v".repeat(70_000);
    private static final String INVALID = "INVALID_ARGUMENT: jangada: invalid session metadata: ";

    @TempDir Path directory;
    private TestMember member;
    private Channel channel;
    private String session;
    private long sequence;

    private void launch(String... flags) throws Exception {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--bcrypt-cost=4");
        member = TestMember.start(directory, all.toArray(String[]::new));
        channel = member.channel();
    }

    private void start(String... flags) throws Exception {
        launch(flags);
        member.awaitLatestClusterVersion();
        session = open(channel, 0);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private Channel nextRequest() {
        return attempt(channel, session, ++sequence);
    }

    private double metric(String name) throws Exception {
        return MetricsScrape.of(member).value(name);
    }

    /** Sends a request twice. The session table must answer the retry, and with equal content. */
    private <T> T twice(Function<Channel, T> call) throws Exception {
        Channel request = nextRequest();
        double retries = metric("jangada_session_retries_total");
        T first = call.apply(request);
        var _ = kv(channel).put(put("another", "write"));
        assertThat(call.apply(request)).isEqualTo(first);
        assertThat(metric("jangada_session_retries_total")).isEqualTo(retries + 1);
        return first;
    }

    @Test
    void retriesOfKeyAndLeaseWritesGetTheFirstResponse() throws Exception {
        start();
        twice(at -> kv(at).put(put("a", "1")));
        assertThat(twice(at -> kv(at).put(put("a", "2"))).getPrevKv().getValue())
                .isEqualTo(text("1"));
        twice(at -> kv(at).txn(overwriteInFailureBranch("a")));
        assertThat(version(channel, "a")).isEqualTo(3);
        DeleteRangeRequest delete =
                DeleteRangeRequest.newBuilder().setKey(text("a")).setPrevKv(true).build();
        assertThat(twice(at -> kv(at).deleteRange(delete)).getDeleted()).isEqualTo(1);
        twice(at -> kv(at).compact(CompactionRequest.newBuilder().setRevision(3).build()));

        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(600).build();
        long first = twice(at -> LeaseGrpc.newBlockingStub(at).leaseGrant(grant)).getID();
        long second = twice(at -> LeaseGrpc.newBlockingStub(at).leaseGrant(grant)).getID();
        assertThat(member.replica().store().leases())
                .extracting("id")
                .containsExactlyInAnyOrder(first, second);
        twice(at ->
                LeaseGrpc.newBlockingStub(at)
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(first).build()));
        AlarmRequest disarm =
                AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build();
        twice(at -> MaintenanceGrpc.newBlockingStub(at).alarm(disarm));

        CampaignRequest campaign =
                CampaignRequest.newBuilder().setName(text("e")).setLease(second).build();
        LeaderKey leader = ElectionGrpc.newBlockingStub(channel).campaign(campaign).getLeader();
        twice(at ->
                ElectionGrpc.newBlockingStub(at)
                        .proclaim(ProclaimRequest.newBuilder().setLeader(leader).build()));
        twice(at ->
                ElectionGrpc.newBlockingStub(at)
                        .resign(ResignRequest.newBuilder().setLeader(leader).build()));
        twice(at ->
                LockGrpc.newBlockingStub(at)
                        .unlock(UnlockRequest.newBuilder().setKey(text("l/1")).build()));
    }

    @Test
    void retriesOfUserAndRoleChangesGetTheFirstResponse() throws Exception {
        start();
        Permission read = Permission.newBuilder().setKey(text("a")).build();
        List<Function<AuthGrpc.AuthBlockingStub, Object>> changes =
                List.of(
                        auth ->
                                auth.userAdd(
                                        AuthUserAddRequest.newBuilder()
                                                .setName("u")
                                                .setPassword("p")
                                                .build()),
                        auth ->
                                auth.userChangePassword(
                                        AuthUserChangePasswordRequest.newBuilder()
                                                .setName("u")
                                                .setPassword("q")
                                                .build()),
                        auth -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build()),
                        auth ->
                                auth.roleGrantPermission(
                                        AuthRoleGrantPermissionRequest.newBuilder()
                                                .setName("r")
                                                .setPerm(read)
                                                .build()),
                        auth ->
                                auth.roleRevokePermission(
                                        AuthRoleRevokePermissionRequest.newBuilder()
                                                .setRole("r")
                                                .setKey(text("a"))
                                                .build()),
                        auth ->
                                auth.userGrantRole(
                                        AuthUserGrantRoleRequest.newBuilder()
                                                .setUser("u")
                                                .setRole("r")
                                                .build()),
                        auth ->
                                auth.userRevokeRole(
                                        AuthUserRevokeRoleRequest.newBuilder()
                                                .setName("u")
                                                .setRole("r")
                                                .build()),
                        auth ->
                                auth.roleDelete(
                                        AuthRoleDeleteRequest.newBuilder().setRole("r").build()),
                        auth ->
                                auth.userDelete(
                                        AuthUserDeleteRequest.newBuilder().setName("u").build()));
        for (var change : changes) {
            twice(at -> change.apply(AuthGrpc.newBlockingStub(at)));
        }
    }

    @Test
    void refusalIsTheOutcomeOfItsRequest() throws Exception {
        start();
        Channel request = nextRequest();
        PutRequest leased = put("a", "1").toBuilder().setLease(7).build();
        Rejection notFound = Rejection.recorded("NOT_FOUND: etcdserver: requested lease not found");
        assertThat(Rejection.of(() -> kv(request).put(leased))).isEqualTo(notFound);
        var _ =
                LeaseGrpc.newBlockingStub(channel)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
        assertThat(Rejection.of(() -> kv(request).put(leased))).isEqualTo(notFound);
        assertThat(Rejection.of(() -> kv(nextRequest()).put(put("", "1"))))
                .isEqualTo(
                        Rejection.ofAttempt("INVALID_ARGUMENT: etcdserver: key is not provided"));
    }

    @Test
    void largeResponseIsUnavailableToARetryOnBothPaths() throws Exception {
        start();
        var _ = kv(channel).put(put("a", LARGE));
        TxnRequest txn = overwriteInFailureBranch("a");
        TxnResponse first = kv(nextRequest()).txn(txn);
        assertThat(first.getResponses(0).getResponsePut().getPrevKv().getValue())
                .isEqualTo(text(LARGE));
        ManagedChannel fresh =
                NettyChannelBuilder.forAddress(member.address()).usePlaintext().build();
        try {
            for (int call = 0; call < 2; call++) {
                assertThat(Rejection.of(() -> kv(attempt(fresh, session, 1)).txn(txn)))
                        .isEqualTo(
                                Rejection.unavailableAfterFailureBranch(
                                        first.getHeader().getRevision()));
            }
        } finally {
            fresh.shutdownNow();
        }
        assertThat(version(channel, "a")).isEqualTo(2);
        assertThat(metric("jangada_session_cache_misses_total")).isEqualTo(2);
        assertThat(metric("jangada_session_cache_size_in_bytes")).isZero();

        var _ = kv(channel).put(put("a", LARGE));
        Channel request = nextRequest();
        long revision = kv(request).put(put("a", "small")).getHeader().getRevision();
        assertThat(Rejection.of(() -> kv(request).put(put("a", "small"))).trailers())
                .isEqualTo(Map.of("jangada-recorded", "true", "jangada-revision", "" + revision));
    }

    @Test
    void gatewayPassesHeadersAndTrailers() throws Exception {
        start();
        String opened = RawCalls.json(member, "/v3/session/open", "{}").body();
        String id = JsonParser.parseString(opened).getAsJsonObject().get("ID").getAsString();
        var _ = kv(channel).put(put("a", LARGE));
        String put = "{\"key\":\"YQ==\",\"value\":\"MQ==\",\"prev_kv\":true}";
        HttpResponse<String> first =
                RawCalls.json(
                        member, "/v3/kv/put", put, "Jangada-Session", id, "Jangada-Sequence", "1");
        HttpResponse<String> retry =
                RawCalls.json(
                        member,
                        "/v3/kv/put",
                        put,
                        "Grpc-Metadata-Jangada-Session",
                        id,
                        "Grpc-Metadata-Jangada-Sequence",
                        "1");
        assertThat(first.statusCode()).isEqualTo(200);
        assertThat(retry.statusCode()).isEqualTo(409);
        assertThat(retry.headers().firstValue("jangada-revision")).hasValue("3");
        assertThat(Rejection.of(() -> kv(attempt(channel, id, 1)).put(put("a", "1"))).trailers())
                .containsEntry("jangada-revision", "3");
        assertThat(version(channel, "a")).isEqualTo(2);
        assertThat(
                        RawCalls.json(member, "/v3/session/close", "{\"ID\":\"" + id + "\"}")
                                .statusCode())
                .isEqualTo(200);
        assertThat(metric("jangada_sessions")).isEqualTo(1);
    }

    @Test
    void retryGetsItsResponseFromAFullStore() throws Exception {
        start("--quota-backend-bytes=1000000");
        Channel request = nextRequest();
        PutResponse first = kv(request).put(put("a", "1"));
        Rejection.of(
                () -> IntStream.range(0, 100).forEach(i -> kv(channel).put(put("k" + i, LARGE))));
        assertThat(member.replica().isFull()).isTrue();
        assertThat(kv(request).put(put("a", "1"))).isEqualTo(first);
        assertThat(Rejection.of(() -> kv(nextRequest()).put(put("b", LARGE))))
                .isEqualTo(
                        Rejection.recorded(
                                "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded"));
    }

    /** The quota and the minimum TTL are in the command, and differ between the two starts. */
    @Test
    void retryGetsItsResponseFromAMemberWithOtherSettings() throws Exception {
        start("--quota-backend-bytes=10000000", "--election-timeout=40000");
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(1).build();
        LeaseGrantResponse first = LeaseGrpc.newBlockingStub(nextRequest()).leaseGrant(grant);
        assertThat(first.getTTL()).isEqualTo(60);
        member.close();
        launch("--quota-backend-bytes=20000000");
        LeaseGrantResponse retry =
                LeaseGrpc.newBlockingStub(attempt(channel, session, 1)).leaseGrant(grant);
        assertThat(retry.toBuilder().clearHeader().build())
                .isEqualTo(first.toBuilder().clearHeader().build());
        assertThat(member.replica().store().leases()).hasSize(1);
    }

    /** The store keeps the results of all entries that the log has. */
    @Test
    void retryGetsItsResponseAfterACorruptCheckpoint() throws Exception {
        start("--snapshot-count=10");
        var first = kv(nextRequest()).put(put("a", "1"));
        long applied = member.replica().status().commitIndex();
        for (int checkpoints = 0; checkpoints < 2; checkpoints++) {
            while (member.replica().status().snapshotIndex() <= applied) {
                var _ = kv(channel).put(put("another", "write"));
            }
            applied = member.replica().status().commitIndex();
        }
        member.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith("checkpoint-")) {
                    Files.write(file, new byte[1]);
                }
            }
        }

        launch();
        var retry = kv(attempt(channel, session, 1)).withDeadlineAfter(30, TimeUnit.SECONDS);
        assertThat(retry.put(put("a", "1")).getHeader().getRevision())
                .isEqualTo(first.getHeader().getRevision());
        assertThat(version(channel, "a")).isEqualTo(1);
    }

    @Test
    void refusesReusedCompletedAndDistantSequenceNumbers() throws Exception {
        start();
        var _ = kv(attempt(channel, session, 1)).put(put("a", "1"));
        assertThat(Rejection.of(() -> kv(attempt(channel, session, 1)).put(put("a", "2"))))
                .isEqualTo(
                        Rejection.ofAttempt(
                                "INVALID_ARGUMENT: jangada: sequence number was used for a"
                                        + " different request"));
        var _ = kv(attempt(channel, session, 1024)).put(put("b", "1"));
        assertThat(
                        Rejection.of(() -> kv(attempt(channel, session, 1025)).put(put("a", "2")))
                                .status())
                .startsWith("RESOURCE_EXHAUSTED: jangada: too many incomplete requests in session");
        assertThat(metric("jangada_session_requests")).isEqualTo(2);

        Channel withoutFirstIncomplete =
                withHeaders(
                        channel,
                        "jangada-session",
                        session,
                        "jangada-sequence",
                        "" + Long.MAX_VALUE);
        var _ = kv(withoutFirstIncomplete).put(put("b", "2"));
        assertThat(metric("jangada_session_requests")).isEqualTo(1);
        assertThat(Rejection.of(() -> kv(attempt(channel, session, 1)).put(put("a", "1"))))
                .isEqualTo(
                        Rejection.ofAttempt(
                                "FAILED_PRECONDITION: jangada: sequence number was already declared"
                                        + " complete"));
        assertThat(version(channel, "a")).isEqualTo(1);
    }

    @Test
    void refusesClosedExpiredAndUnknownSessions() throws Exception {
        start();
        String idle = open(channel, 1);
        var sessions = SessionGrpc.newBlockingStub(channel);
        for (int i = 0; i < 2; i++) {
            var _ = sessions.close(SessionCloseRequest.newBuilder().setID(session).build());
        }
        MetricsScrape.await(member, "jangada_sessions_expired_total", 1);
        for (String ended : List.of(session, idle, UNKNOWN_SESSION)) {
            assertThat(Rejection.of(() -> kv(attempt(channel, ended, 1)).put(put("a", "1"))))
                    .isEqualTo(Rejection.expired());
        }
        assertThat(version(channel, "a")).isZero();
        assertThat(metric("jangada_sessions")).isZero();
        assertThat(metric("jangada_sessions_evicted_total")).isZero();
    }

    @Test
    void openGrantsATtlWithinTheLimits() throws Exception {
        start();
        Map.of(0L, 300L, -5L, 1L, 7L, 7L, Long.MAX_VALUE, 3600L)
                .forEach((requested, granted) -> {
                    SessionOpenResponse opened =
                            SessionGrpc.newBlockingStub(channel)
                                    .open(
                                            SessionOpenRequest.newBuilder()
                                                    .setTTL(requested)
                                                    .build());
                    assertThat(opened.getTTL()).isEqualTo(granted);
                    assertThat(opened.getWindow()).isEqualTo(1024);
                });
    }

    private String errorOfPut(String... headers) {
        return Rejection.of(() -> kv(withHeaders(channel, headers)).put(put("a", "1"))).status();
    }

    @Test
    void errorNamesTheMalformedHeader() throws Exception {
        start();
        String id = "jangada-session";
        String number = "jangada-sequence";
        String first = "jangada-first-incomplete";
        assertThat(errorOfPut(id, session)).isEqualTo(INVALID + number + " is missing");
        assertThat(errorOfPut(number, "1")).isEqualTo(INVALID + id + " is missing");
        assertThat(errorOfPut(first, "1")).isEqualTo(INVALID + id + " is missing");
        assertThat(errorOfPut(id, session, number, "1", number, "2"))
                .isEqualTo(INVALID + number + " must be sent only once");
        assertThat(errorOfPut(id, session, number, "1", first, "2"))
                .startsWith(INVALID + first + " is 2");
        for (String bad :
                List.of("", "0", "-1", "+1", "1.0", "0x1", "9223372036854775808", "g".repeat(32))) {
            assertThat(errorOfPut(id, bad, number, "1")).startsWith(INVALID + id + " must be");
            assertThat(errorOfPut(id, session, number, bad))
                    .startsWith(INVALID + number + " must be");
            assertThat(errorOfPut(id, session, number, "1", first, bad))
                    .startsWith(INVALID + first + " must be");
        }
        assertThat(
                        Rejection.of(() ->
                                        SessionGrpc.newBlockingStub(channel)
                                                .close(SessionCloseRequest.getDefaultInstance()))
                                .status())
                .startsWith(INVALID + "ID must be");
        assertThat(version(channel, "a")).isZero();
    }

    @Test
    void callsThatAreNotOneCommandRefuseTheHeadersAndReadsIgnoreThem() throws Exception {
        start();
        Channel request = attempt(channel, UNKNOWN_SESSION, 1);
        for (String method :
                List.of(
                        "etcdserverpb.Cluster/MemberAdd",
                        "etcdserverpb.Cluster/MemberRemove",
                        "etcdserverpb.Cluster/MemberUpdate",
                        "etcdserverpb.Cluster/MemberPromote",
                        "jangadapb.Admin/MemberReadmit",
                        "jangadapb.Standby/Promote",
                        "etcdserverpb.Maintenance/MoveLeader",
                        "etcdserverpb.Maintenance/Downgrade",
                        "v3lockpb.Lock/Lock",
                        "v3electionpb.Election/Campaign")) {
            Status status =
                    RawCalls.grpc(request, method, new Metadata(), Empty.getDefaultInstance())
                            .join();
            assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(status.getDescription())
                    .isEqualTo(
                            "jangada: this call cannot run in a session: send %s without the"
                                    + " session headers",
                            method);
        }
        assertThat(version(request, "a")).isZero();
        assertThat(kv(request).txn(TxnRequest.getDefaultInstance()).getSucceeded()).isTrue();
    }

    private static SessionCheckResponse check(Channel at) {
        return SessionGrpc.newBlockingStub(at).check(SessionCheckRequest.getDefaultInstance());
    }

    @Test
    void checkNeedsAllHeadersButNoLeader() throws Exception {
        try (ServerSocket silentPeer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            member =
                    TestMember.launch(
                            directory, List.of(FreePorts.free(), silentPeer.getLocalPort()), 0);
            assertThat(check(attempt(member.channel(), UNKNOWN_SESSION, 1)))
                    .isEqualTo(SessionCheckResponse.getDefaultInstance());
            assertThat(Rejection.of(() -> check(member.channel())).status())
                    .isEqualTo(INVALID + "jangada-session is missing");
            Channel two =
                    withHeaders(
                            member.channel(),
                            "jangada-session",
                            UNKNOWN_SESSION,
                            "jangada-sequence",
                            "1");
            assertThat(Rejection.of(() -> check(two)).status())
                    .isEqualTo(INVALID + "jangada-first-incomplete is missing");
            member.stop();
        }
    }
}
