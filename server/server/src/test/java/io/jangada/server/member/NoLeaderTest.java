package io.jangada.server.member;

import static io.jangada.server.support.TestMember.assertRejected;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.AuthenticateResponse;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** How a member responds after it has permanently lost its quorum. */
@Tag("long")
final class NoLeaderTest {
    /** More than a heap of 32 MiB lets be pending, arrive and wait together. */
    private static final int LARGE_PUTS = 100;

    private static final int LARGE = 300_000;
    private static final MemoryBudget BUDGET = MemoryBudget.ofHeap(32 << 20);

    private static final ByteString KEY = ByteString.copyFromUtf8("a");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
    private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(KEY).build();

    @TempDir private static Path directory;
    private static TestMember member;
    private static KVGrpc.KVBlockingStub kv;

    @BeforeAll
    static void start() throws Exception {

        List<Integer> ports = FreePorts.free(2);
        member = TestMember.launch(BUDGET, directory, ports, 0);
        try (TestMember _ = TestMember.launch(BUDGET, directory, ports, 1)) {
            member.awaitReady();
        }
        MetricsScrape.await(member, "etcd_server_has_leader", 0);
        member.awaitQuorumLost();
        kv = KVGrpc.newBlockingStub(member.channel());
    }

    @AfterAll
    static void stop() {

        member.close();
    }

    /** As in etcd, the timeout is five seconds plus two election timeouts. */
    @Test
    void requestsTimeOut() {
        Future<AuthenticateResponse> login =
                AuthGrpc.newFutureStub(member.channel())
                        .authenticate(AuthenticateRequest.newBuilder().setName("root").build());
        long startNanos = System.nanoTime();
        assertRejected(() -> kv.put(PUT), Status.Code.UNAVAILABLE, "etcdserver: request timed out");
        assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(5_100_000_000L);
        assertRejected(
                () -> kv.range(RANGE), Status.Code.UNAVAILABLE, "etcdserver: request timed out");
        assertThatThrownBy(login::get).hasMessageContaining("authentication is not enabled");
    }

    @Test
    void callThatRequiresALeaderFailsAtOnce() {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        var requiringLeader =
                kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
        assertRejected(
                () -> requiringLeader.put(PUT), Status.Code.UNAVAILABLE, "etcdserver: no leader");
        assertRejected(
                () -> requiringLeader.range(RANGE),
                Status.Code.UNAVAILABLE,
                "etcdserver: no leader");
    }

    @Test
    void servesSerializableReadsAndStatus() {
        assertThat(kv.range(RANGE.toBuilder().setSerializable(true).build()).getCount()).isZero();
        var status =
                MaintenanceGrpc.newBlockingStub(member.channel())
                        .status(StatusRequest.getDefaultInstance());
        assertThat(status.getLeader()).isZero();
        assertThat(status.getErrorsList()).startsWith("etcdserver: no leader");
    }

    /** The majority may have enabled authentication meanwhile. */
    @Test
    void refusesAdministrativeCallsThatItCannotAuthorize() {
        Stream.of(
                        MaintenanceGrpc.getDefragmentMethod(),
                        MaintenanceGrpc.getMoveLeaderMethod(),
                        MaintenanceGrpc.getDowngradeMethod())
                .map(method ->
                        RawCalls.grpc(
                                member.channel(),
                                method.getFullMethodName(),
                                new Metadata(),
                                Empty.getDefaultInstance()))
                .toList()
                .forEach(end ->
                        assertThat(end.join().getDescription())
                                .isEqualTo("etcdserver: request timed out"));
    }

    @Test
    void healthEndpointsReportTheMissingLeader() throws Exception {
        HttpResponse<String> health = member.http("GET", "/health");
        assertThat(health.statusCode()).isEqualTo(503);
        assertThat(health.body()).isEqualTo("{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
        assertThat(member.http("GET", "/health?serializable=true").statusCode()).isEqualTo(200);
        MetricsScrape series = MetricsScrape.of(member);
        assertThat(series.value("etcd_server_has_leader")).isZero();
        assertThat(series.value("etcd_server_health_failures")).isPositive();
        String unsent =
                series.values().keySet().stream()
                        .filter(name ->
                                name.startsWith("etcd_network_peer_sent_failures_total{To="))
                        .findFirst()
                        .orElseThrow();
        // Sends fail only once the member requests votes.
        MetricsScrape.await(member, unsent, count -> count > 0);
        HttpResponse<String> ready = member.http("GET", "/readyz");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.body())
                .isEqualTo(
                        """
                        [+]data_corruption ok
                        [+]serializable_read ok
                        [-]linearizable_read failed: no leader is known; check that a majority of the members is running
                        [+]non_learner ok
                        """);
    }

    /** Requests beyond the queue are rejected while the earlier ones are still pending. */
    @Test
    void rejectsWritesBeyondTheQueue() {
        KVGrpc.KVStub stub = KVGrpc.newStub(member.channel());
        CompletableFuture<Throwable> first = new CompletableFuture<>();
        PutRequest large = PUT.toBuilder().setValue(ByteString.copyFrom(new byte[LARGE])).build();
        StreamObserver<PutResponse> out =
                new StreamObserver<>() {
                    @Override
                    public void onNext(PutResponse response) {
                        first.completeExceptionally(new AssertionError(response));
                    }

                    @Override
                    public void onError(Throwable refused) {
                        first.complete(refused);
                    }

                    @Override
                    public void onCompleted() {}
                };
        Status refused;
        try (Context.CancellableContext puts = Context.current().withCancellation()) {
            for (int i = 0; i < LARGE_PUTS; i++) {
                puts.run(() -> stub.put(large, out));
            }
            refused = Status.fromThrowable(first.orTimeout(60, TimeUnit.SECONDS).join());
        }
        assertThat(refused.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refused.getDescription()).isEqualTo("etcdserver: too many requests");
    }
}
