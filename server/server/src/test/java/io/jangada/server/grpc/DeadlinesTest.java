package io.jangada.server.grpc;

import static io.grpc.Status.Code.DEADLINE_EXCEEDED;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.RawHttp2Client;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;

/** The server enforces {@code grpc-timeout} for clients that never cancel a call. */
final class DeadlinesTest {
    private static final ByteString NAME = ByteString.copyFromUtf8("name");
    private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(NAME).build();
    private static final String KEYS = "etcd_debugging_mvcc_keys_total";

    @TempDir private static Path directory;
    private static TestMember member;
    private static RawHttp2Client connection;

    @BeforeAll
    static void startAndTakeTheLock() throws Exception {
        member = TestMember.start(directory);
        connection = new RawHttp2Client(member.address());
        var _ = LockGrpc.newBlockingStub(member.channel()).lock(lock(lease()));
    }

    @AfterAll
    static void stop() {
        connection.close();
        member.close();
    }

    private static long lease() {
        return LeaseGrpc.newBlockingStub(member.channel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
    }

    private static LockRequest lock(long lease) {
        return LockRequest.newBuilder().setName(NAME).setLease(lease).build();
    }

    private static Status.Code call(
            MethodDescriptor<?, ?> method, String timeout, MessageLite request) {
        return RawCalls.withTimeout(connection, method, timeout, request).join();
    }

    @Test
    void expiredLockAndCampaignLeaveNoKey() throws Exception {
        for (String timeout : List.of("1n", "300u", "2m", "200m")) {
            CampaignRequest campaign =
                    CampaignRequest.newBuilder().setName(NAME).setLease(lease()).build();
            assertThat(call(LockGrpc.getLockMethod(), timeout, lock(lease())))
                    .isEqualTo(DEADLINE_EXCEEDED);
            assertThat(call(LockGrpc.getLockMethod(), timeout, lock(0)))
                    .isEqualTo(DEADLINE_EXCEEDED);
            assertThat(call(ElectionGrpc.getCampaignMethod(), timeout, campaign))
                    .isEqualTo(DEADLINE_EXCEEDED);
        }
        lease(); // Applied after the keys of all those calls.
        MetricsScrape.await(member, KEYS, 1);
    }

    @Test
    void streamsEndAtTheirDeadline() throws Exception {
        WatchRequest watch =
                WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(NAME))
                        .build();
        assertThat(
                        List.of(
                                call(WatchGrpc.getWatchMethod(), "100m", watch),
                                call(
                                        ElectionGrpc.getObserveMethod(),
                                        "100m",
                                        LeaderRequest.newBuilder().setName(NAME).build()),
                                call(
                                        LeaseGrpc.getLeaseKeepAliveMethod(),
                                        "100m",
                                        LeaseKeepAliveRequest.newBuilder().setID(lease()).build()),
                                call(
                                        HealthGrpc.getWatchMethod(),
                                        "100m",
                                        HealthCheckRequest.getDefaultInstance())))
                .containsOnly(DEADLINE_EXCEEDED);
        MetricsScrape.await(member, "etcd_debugging_mvcc_watcher_total", 0);
    }

    @Test
    void gatewayEnforcesTheTimeoutHeader() throws Exception {
        HttpResponse<String> lock =
                RawCalls.json(
                        member, "/v3/lock/lock", "{\"name\":\"bmFtZQ==\"}", "Grpc-Timeout", "100m");
        assertThat(lock.statusCode()).isEqualTo(504);
        assertThat(lock.body()).contains("context deadline exceeded");
        String watch = "{\"create_request\":{\"key\":\"aw==\"}}";
        assertThat(RawCalls.json(member, "/v3/watch", watch, "Grpc-Timeout", "100m").body())
                .contains("context deadline exceeded");
        assertThat(RawCalls.json(member, "/v3/watch", watch, "Grpc-Timeout", "soon").statusCode())
                .isEqualTo(400);
    }

    @Test
    void acceptsEveryUnitAndRefusesOtherText() {
        for (String timeout :
                List.of("99999999H", "1M", "60S", "60000m", "60000000u", "60000000000n")) {
            assertThat(call(KVGrpc.getRangeMethod(), timeout, RANGE))
                    .as(timeout)
                    .isEqualTo(Status.Code.OK);
        }
        assertThat(call(KVGrpc.getRangeMethod(), "0S", RANGE)).isEqualTo(DEADLINE_EXCEEDED);
        for (String timeout : List.of("S", "10", "-1S", "1.5S", "1s", "9".repeat(30) + "S")) {
            assertThat(call(KVGrpc.getRangeMethod(), timeout, RANGE))
                    .as(timeout)
                    .isEqualTo(Status.Code.INTERNAL);
        }
    }
}
