package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthStatusRequest;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.MoveLeaderRequest;
import io.jangada.api.etcdserverpb.MoveLeaderResponse;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.server.config.Flags;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.datadir.TestHosts;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.RecordedStream;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A second member joins a cluster of one, as a learner first. */
@Tag("long")
final class JoiningTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    /** Long enough that leadership moves only on request, even on a slow machine. */
    private static final String[] LONG_TIMEOUTS = {
        "--heartbeat-interval=100", "--election-timeout=1000"
    };

    private static TestMember join(Path directory, String own, String first) throws Exception {
        return TestMember.start(
                directory,
                "--name=second",
                "--listen-peer-urls=" + own,
                "--initial-advertise-peer-urls=" + own,
                "--initial-cluster=default=" + first + ",second=" + own,
                "--initial-cluster-state=existing",
                LONG_TIMEOUTS[0],
                LONG_TIMEOUTS[1]);
    }

    private static List<Member> list(TestMember of) {
        return ClusterGrpc.newBlockingStub(of.channel())
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    @Test
    void learnerServesLocalReadsAndIsPromoted(@TempDir Path folder) throws Exception {
        String own = "http://127.0.0.1:" + FreePorts.free();
        try (TestMember first = TestMember.start(folder.resolve("a"), LONG_TIMEOUTS)) {
            KVGrpc.newBlockingStub(first.channel())
                    .put(PutRequest.newBuilder().setKey(KEY).build());
            ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(first.channel());
            String peer = list(first).getFirst().getPeerURLs(0);
            Member added =
                    cluster.memberAdd(
                                    MemberAddRequest.newBuilder()
                                            .addPeerURLs(own)
                                            .setIsLearner(true)
                                            .build())
                            .getMember();
            try (TestMember second = join(folder.resolve("b"), own, peer)) {
                assertThat(list(first))
                        .extracting(Member::getName)
                        .containsExactlyInAnyOrder("default", "second");
                assertServesOnlyLocalReads(second);
                assertServesStreams(second, first);
                assertNotReady(second);
                MetricsScrape.await(
                        first,
                        "jangada_follower_apply_lag_entries{follower=\"%x\"}"
                                .formatted(added.getID()),
                        0);
                MetricsScrape.await(first, "jangada_snapshot_failures_total", 0);
                promote(cluster, added.getID());
                assertThat(second.body("/readyz")).isEqualTo("ok\n");
                assertThat(list(second)).noneMatch(Member::getIsLearner);
                KVGrpc.newBlockingStub(second.channel())
                        .put(PutRequest.newBuilder().setKey(KEY).build());
                assertPeerMetrics(first, second);
                assertLeadershipMoves(first, second);
                assertCallsThatRequireALeaderEnd(first, second);
            }
        }
    }

    private static void assertServesOnlyLocalReads(TestMember learner) throws Exception {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(learner.channel());
        RangeRequest range = RangeRequest.newBuilder().setKey(KEY).build();
        assertThat(kv.range(range.toBuilder().setSerializable(true).build()).getCount()).isOne();
        assertThat(
                        MaintenanceGrpc.newBlockingStub(learner.channel())
                                .status(StatusRequest.getDefaultInstance())
                                .getIsLearner())
                .isTrue();
        assertThat(
                        MaintenanceGrpc.newBlockingStub(learner.channel())
                                .snapshot(SnapshotRequest.getDefaultInstance()))
                .toIterable()
                .isNotEmpty();
        String message = "etcdserver: rpc not supported for learner";
        Status.Code code = Status.Code.FAILED_PRECONDITION;
        TestMember.assertRejected(() -> kv.range(range), code, message);
        TestMember.assertRejected(
                () -> kv.put(PutRequest.newBuilder().setKey(KEY).build()), code, message);
        TestMember.assertRejected(() -> list(learner), code, message);
        TestMember.assertRejected(() -> moveLeader(learner, 1), code, message);
        TestMember.assertRejected(
                () ->
                        LeaseGrpc.newBlockingStub(learner.channel())
                                .leaseLeases(LeaseLeasesRequest.getDefaultInstance()),
                code,
                message);
        TestMember.assertRejected(
                () ->
                        AuthGrpc.newBlockingStub(learner.channel())
                                .authStatus(AuthStatusRequest.getDefaultInstance()),
                code,
                message);
        ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(learner.channel());
        TestMember.assertRejected(
                () -> cluster.memberList(MemberListRequest.getDefaultInstance()), code, message);
        TestMember.assertRejected(
                () ->
                        cluster.memberAdd(
                                MemberAddRequest.newBuilder()
                                        .addPeerURLs("http://127.0.0.1:7")
                                        .build()),
                code,
                message);
    }

    /** etcd's Go client takes a unary call from a learner to a voter, but not a stream. */
    private static void assertServesStreams(TestMember learner, TestMember voter) {
        long lease =
                LeaseGrpc.newBlockingStub(voter.channel())
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                        .getID();
        ByteString key = ByteString.copyFromUtf8("streamed");
        long revision =
                KVGrpc.newBlockingStub(voter.channel())
                        .put(PutRequest.newBuilder().setKey(key).build())
                        .getHeader()
                        .getRevision();
        var range = RangeRequest.newBuilder().setKey(key).build();
        var listed = KVGrpc.newBlockingStub(learner.channel()).rangeStream(range).next();
        assertThat(listed.getRangeResponse().getCount()).isOne();

        RecordedStream<WatchResponse> events = new RecordedStream<>();
        var create = WatchCreateRequest.newBuilder().setKey(key).setStartRevision(revision);
        WatchGrpc.newStub(learner.channel())
                .watch(events)
                .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
        Await.until(() -> events.responses().stream().anyMatch(each -> each.getEventsCount() > 0));

        RecordedStream<LeaseKeepAliveResponse> renewals = new RecordedStream<>();
        LeaseGrpc.newStub(learner.channel())
                .leaseKeepAlive(renewals)
                .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        renewals.awaitResponseOrEnd();
        assertThat(renewals.responses()).extracting(LeaseKeepAliveResponse::getTTL).contains(600L);
    }

    /** A load balancer that checks /readyz must not send clients to a learner. */
    private static void assertNotReady(TestMember learner) throws Exception {
        HttpResponse<String> ready = learner.http("GET", "/readyz");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.body())
                .isEqualTo(
                        """
                        [+]data_corruption ok
                        [+]serializable_read ok
                        [+]linearizable_read ok
                        [-]non_learner failed: not supported for learner
                        """);
        assertThat(learner.http("GET", "/readyz/non_learner").statusCode()).isEqualTo(503);
        assertThat(learner.body("/readyz?exclude=non_learner")).isEqualTo("ok\n");
        assertThat(learner.body("/livez")).isEqualTo("ok\n");
    }

    /** Each member's metrics show the traffic to the other. */
    private static void assertPeerMetrics(TestMember first, TestMember second) throws Exception {
        String one = Long.toHexString(status(first).getHeader().getMemberId());
        String two = Long.toHexString(status(second).getHeader().getMemberId());
        String active = "etcd_network_active_peers{Local=\"%s\",Remote=\"%s\"}";
        MetricsScrape.await(first, active.formatted(one, two), 1);
        MetricsScrape.await(second, active.formatted(two, one), 1);
        MetricsScrape series = MetricsScrape.of(first);
        String to = "{To=\"" + two + "\"}";
        assertThat(series.value("etcd_network_peer_sent_bytes_total" + to)).isPositive();
        assertThat(series.value("etcd_network_peer_received_bytes_total{From=\"" + two + "\"}"))
                .isPositive();
        MetricsScrape.await(
                first, "etcd_network_peer_round_trip_time_seconds_count" + to, count -> count > 0);
        assertThat(MetricsScrape.of(second).value("etcd_server_heartbeat_send_failures_total"))
                .as("late heartbeats of a member that has never led")
                .isZero();
    }

    private static void moveLeader(TestMember asked, long target) {
        MoveLeaderResponse response =
                MaintenanceGrpc.newBlockingStub(asked.channel())
                        .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
        assertThat(response).isEqualTo(MoveLeaderResponse.getDefaultInstance());
    }

    private static StatusResponse status(TestMember of) {
        return MaintenanceGrpc.newBlockingStub(of.channel())
                .status(StatusRequest.getDefaultInstance());
    }

    private static void assertLeadershipMoves(TestMember first, TestMember second) {
        long one = status(first).getHeader().getMemberId();
        long two = status(second).getHeader().getMemberId();
        Status.Code code = Status.Code.FAILED_PRECONDITION;
        TestMember.assertRejected(() -> moveLeader(second, two), code, "etcdserver: not leader");
        for (long unknown : new long[] {0, 7}) {
            TestMember.assertRejected(
                    () -> moveLeader(first, unknown), code, "etcdserver: bad leader transferee");
        }
        moveLeader(first, one);
        assertThat(status(first).getLeader()).isEqualTo(one);
        moveLeader(first, two);
        assertThat(status(first).getLeader()).isEqualTo(two);
        TestMember.assertRejected(() -> moveLeader(first, one), code, "etcdserver: not leader");
    }

    private static void assertCallsThatRequireALeaderEnd(TestMember left, TestMember gone)
            throws Exception {
        LockRequest lock = LockRequest.newBuilder().setName(KEY).build();
        assertThat(LockGrpc.newBlockingStub(left.channel()).lock(lock).getKey().isEmpty())
                .isFalse();
        long keys = left.replica().store().keys();
        LeaderRequest observed = LeaderRequest.newBuilder().setName(KEY).build();
        ErrorObserver<LeaseKeepAliveResponse> renewing = new ErrorObserver<>();
        ErrorObserver<LeaderResponse> observing = new ErrorObserver<>();
        ErrorObserver<LockResponse> waiting = new ErrorObserver<>();
        var _ = requiringLeader(LeaseGrpc.newStub(left.channel())).leaseKeepAlive(renewing);
        requiringLeader(ElectionGrpc.newStub(left.channel())).observe(observed, observing);
        requiringLeader(LockGrpc.newStub(left.channel())).lock(lock, waiting);
        List<ErrorObserver<?>> all = List.of(watch(left), renewing, observing, waiting);
        Await.until("the lock waits", () -> left.replica().store().keys() == keys + 1);
        assertThat(all).noneMatch(each -> each.reason.isDone());
        gone.stop();
        for (ErrorObserver<?> each : all) {
            assertThat(each.reason.get(30, TimeUnit.SECONDS))
                    .hasMessage("UNAVAILABLE: etcdserver: no leader");
        }
    }

    private static <S extends AbstractStub<S>> S requiringLeader(S stub) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    /** Captures the error with which a call ends. */
    private static final class ErrorObserver<A> implements StreamObserver<A> {
        final CompletableFuture<Throwable> reason = new CompletableFuture<>();

        @Override
        public void onNext(A response) {}

        @Override
        public void onError(Throwable why) {
            reason.complete(why);
        }

        @Override
        public void onCompleted() {}
    }

    /** Starts a watch that requires a leader. */
    private static ErrorObserver<WatchResponse> watch(TestMember member) {
        ErrorObserver<WatchResponse> end = new ErrorObserver<>();
        requiringLeader(WatchGrpc.newStub(member.channel()))
                .watch(end)
                .onNext(
                        WatchRequest.newBuilder()
                                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                                .build());
        return end;
    }

    /**
     * Retries until the learner counts as caught up, which needs a short enough replication round.
     */
    private static void promote(ClusterGrpc.ClusterBlockingStub cluster, long id) {
        MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
        for (int attempt = 1; ; attempt++) {
            try {
                assertThat(cluster.memberPromote(request).getMembersList())
                        .noneMatch(Member::getIsLearner);
                return;
            } catch (StatusRuntimeException notYet) {
                assertThat(notYet).hasMessageContaining("member which is in sync with leader");
                assertThat(attempt).isLessThan(1000);
                LockSupport.parkNanos(10_000_000);
            }
        }
    }

    /** The member has a data directory with its ID, but no peer ever contacted it. */
    @Test
    void memberRemovedBeforeItReceivedDataFailsToStart(@TempDir Path folder) throws Exception {
        String own = "http://127.0.0.1:" + FreePorts.free();
        ServerConfig config;
        try (TestMember first = TestMember.start(folder.resolve("a"))) {
            ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(first.channel());
            String peer = list(first).getFirst().getPeerURLs(0);
            long id =
                    cluster.memberAdd(
                                    MemberAddRequest.newBuilder()
                                            .addPeerURLs(own)
                                            .setIsLearner(true)
                                            .build())
                            .getMember()
                            .getID();
            config =
                    ConfigLoader.load(
                            Flags.read(
                                    List.of(
                                            "--name=second",
                                            "--data-dir=" + folder.resolve("b"),
                                            "--initial-advertise-peer-urls=" + own,
                                            "--initial-cluster=default=" + peer + ",second=" + own,
                                            "--initial-cluster-state=existing"),
                                    Map.of()));
            TestHosts.open(config).close();
            TestHosts.open(config).close();
            cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
            ServerConfig again = config;
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> TestHosts.open(again))
                        .isInstanceOf(StartupException.class)
                        .hasMessage(
                                "member %s was removed from the cluster before it had any data; delete %s and add the member again"
                                        .formatted(Long.toHexString(id), folder.resolve("b")));
            }
        }
        TestHosts.open(config).close();
    }

    @Test
    void memberThatWasNotAddedGetsInstructions(@TempDir Path folder) throws Exception {
        String own = "http://127.0.0.1:" + FreePorts.free();
        try (TestMember first = TestMember.start(folder.resolve("a"))) {
            String peer = list(first).getFirst().getPeerURLs(0);
            assertThatThrownBy(() -> join(folder.resolve("b"), own, peer))
                    .isInstanceOf(StartupException.class)
                    .hasMessage(
                            "%s lists no member with the peer URLs [%s]; add this member first:"
                                            .formatted(peer, own)
                                    + " jangada member add second --peer-urls="
                                    + own);
            assertThat(folder.resolve("b")).doesNotExist();
        }
    }
}
