package io.jangada.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Each metric counts exactly the operations that were performed. */
final class MemberMetricsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    @TempDir private Path directory;
    private TestMember member;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void start() throws Exception {
        member = TestMember.start(directory, "--metrics=extensive");
        kv = KVGrpc.newBlockingStub(member.channel());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    private static String call(String name, String method, String others) {
        String service = "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"";
        return name + "{" + others + "grpc_method=\"" + method + "\"," + service + "}";
    }

    @Test
    void countsOperationsInsideAndOutsideTxns() throws Exception {
        for (String key : List.of("k", "a", "b")) {
            var _ = kv.put(put(key));
        }
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        var _ = kv.range(get);
        var _ = kv.range(get.toBuilder().setSerializable(true).build());
        var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build());
        var _ =
                kv.txn(
                        TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put("a")))
                                .addSuccess(RequestOp.newBuilder().setRequestRange(get))
                                .build());
        MetricsScrape metrics = MetricsScrape.of(member);
        assertAllEqual(metrics, 4, "etcd_mvcc_put_total", "etcd_debugging_mvcc_put_total");
        assertAllEqual(metrics, 1, "etcd_mvcc_delete_total", "etcd_debugging_mvcc_delete_total");
        assertAllEqual(metrics, 3, "etcd_mvcc_range_total", "etcd_debugging_mvcc_range_total");
        assertAllEqual(metrics, 1, "etcd_mvcc_txn_total", "etcd_debugging_mvcc_txn_total");
        assertThat(metrics.value("etcd_debugging_mvcc_keys_total")).isEqualTo(2);
        assertThat(metrics.value("etcd_debugging_mvcc_current_revision")).isEqualTo(6);
        assertThat(metrics.value("etcd_debugging_mvcc_compact_revision")).isZero();
        for (String size :
                List.of(
                        "etcd_mvcc_db_total_size_in_bytes",
                        "etcd_mvcc_db_total_size_in_use_in_bytes",
                        "etcd_debugging_mvcc_db_total_size_in_bytes")) {
            // Five versions, each with a key of one byte.
            assertThat(metrics.value(size)).as(size).isEqualTo(5 * 257);
        }
    }

    private static void assertAllEqual(MetricsScrape metrics, int value, String... names) {
        for (String name : names) {
            assertThat(metrics.value(name)).as(name).isEqualTo(value);
        }
    }

    @Test
    void timesAppliedCommandsByOperation() throws Exception {
        var _ = kv.put(put("k"));
        PutRequest missing = put("none").toBuilder().setIgnoreValue(true).build();
        TestMember.assertRejected(
                () -> kv.put(missing), Status.Code.INVALID_ARGUMENT, "etcdserver: key not found");
        MetricsScrape metrics = MetricsScrape.of(member);
        String count = "etcd_server_apply_duration_seconds_count";
        assertThat(metrics.value(count + "{op=\"Put\",success=\"true\",version=\"v3\"}")).isOne();
        assertThat(metrics.value(count + "{op=\"Put\",success=\"false\",version=\"v3\"}")).isOne();
        assertThat(
                        metrics.value(
                                count
                                        + "{op=\"ClusterMemberAttrSet\",success=\"true\",version=\"v3\"}"))
                .as("published again if the cluster version rose after the member was ready")
                .isBetween(1.0, 2.0);
    }

    @Test
    void timesRequestsUnderTheTypesOfEtcd() throws Exception {
        var _ = kv.put(put("k"));
        TestMember.assertRejected(
                () -> kv.put(PutRequest.getDefaultInstance()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        var _ = kv.range(get);
        TxnRequest read =
                TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestRange(get))
                        .build();
        var _ = kv.txn(read);
        var _ = kv.txn(read);
        var _ =
                kv.txn(
                        read.toBuilder()
                                .addFailure(RequestOp.newBuilder().setRequestPut(put("a")))
                                .build());
        var _ = kv.compact(CompactionRequest.newBuilder().setRevision(2).build());
        var _ =
                AuthGrpc.newBlockingStub(member.channel())
                        .roleList(AuthRoleListRequest.getDefaultInstance());

        String name = "etcd_server_request_duration_seconds";
        List<String> lines = member.body("/metrics").lines().toList();
        assertThat(lines)
                .filteredOn(line -> line.startsWith(name + "_count"))
                .map(line -> line.substring(line.indexOf('{')).replace('"', '\''))
                .containsExactly(
                        "{success='true',type='AuthRoleList'} 1",
                        "{success='true',type='Compaction'} 1",
                        "{success='false',type='Put'} 1",
                        "{success='true',type='Put'} 1",
                        "{success='true',type='Range'} 1",
                        "{success='true',type='ReadonlyTxn'} 2",
                        "{success='true',type='Txn'} 1");
        String bucket = name + "_bucket{success=\"true\",type=\"Range\",le=\"";
        assertThat(lines)
                .filteredOn(line -> line.startsWith(bucket))
                .map(line -> line.substring(bucket.length(), line.lastIndexOf('"')))
                .hasSize(15)
                .startsWith("0.001", "0.002")
                .endsWith("8.192", "+Inf");
    }

    @Test
    void countsCallsMessagesAndBytes() throws Exception {
        Metadata metadata = new Metadata();
        metadata.put(
                Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), "3.6");
        var versioned = kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
        PutRequest put = put("k").toBuilder().setValue(ByteString.copyFrom(new byte[500])).build();
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        PutResponse first = versioned.put(put);
        RangeResponse second = kv.range(get);
        TestMember.assertRejected(
                () -> kv.put(PutRequest.getDefaultInstance()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
        MetricsScrape metrics = MetricsScrape.of(member);
        assertThat(metrics.value(call("grpc_server_started_total", "Put", ""))).isEqualTo(2);
        String handled = "grpc_server_handled_total";
        assertThat(metrics.value(call(handled, "Put", "grpc_code=\"OK\","))).isEqualTo(1);
        assertThat(metrics.value(call(handled, "Put", "grpc_code=\"InvalidArgument\","))).isOne();
        assertThat(metrics.value(call(handled, "Txn", "grpc_code=\"Unavailable\","))).isZero();
        assertThat(metrics.value(call("grpc_server_msg_received_total", "Put", ""))).isEqualTo(2);
        assertThat(metrics.value(call("grpc_server_msg_sent_total", "Put", ""))).isEqualTo(1);
        assertThat(metrics.value(call("grpc_server_handling_seconds_count", "Put", "")))
                .isEqualTo(2);
        String requests = "etcd_server_client_requests_total{client_api_version=";
        assertThat(metrics.value(requests + "\"3.6\",type=\"unary\"}")).isEqualTo(1);
        assertThat(metrics.value(requests + "\"unknown\",type=\"unary\"}")).isEqualTo(2);
        assertThat(metrics.value("etcd_network_client_grpc_received_bytes_total"))
                .isEqualTo(bytes(put, get));
        assertThat(metrics.value("etcd_network_client_grpc_sent_bytes_total"))
                .isEqualTo(bytes(first, second));
    }

    private static int bytes(MessageLite... messages) {
        return List.of(messages).stream().mapToInt(MessageLite::getSerializedSize).sum();
    }

    @Test
    void omitsCallLatencyUnlessExtensive() throws Exception {
        try (TestMember basic = TestMember.start(directory.resolve("basic"))) {
            assertThat(basic.body("/metrics")).doesNotContain("grpc_server_handling_seconds");
        }
    }

    @Test
    void countsWatchersAndEvents() throws Exception {
        BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        StreamObserver<WatchRequest> stream =
                WatchGrpc.newStub(member.channel()).watch(new QueueingObserver(responses));
        stream.onNext(
                WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                        .build());
        assertThat(responses.poll(30, TimeUnit.SECONDS).getCreated()).isTrue();
        MetricsScrape.await(member, "etcd_debugging_mvcc_watcher_total", 1);
        assertThat(MetricsScrape.of(member).value("etcd_debugging_mvcc_watch_stream_total"))
                .isOne();
        var _ = kv.put(put("k"));
        assertThat(responses.poll(30, TimeUnit.SECONDS).getEventsCount()).isOne();
        MetricsScrape.await(member, "etcd_debugging_mvcc_events_total", 1);
        MetricsScrape.await(member, "etcd_debugging_mvcc_pending_events_total", 0);
        assertThat(MetricsScrape.of(member).value("etcd_debugging_mvcc_slow_watcher_total"))
                .isZero();
        ((ClientCallStreamObserver<WatchRequest>) stream).cancel("enough", null);
        MetricsScrape.await(
                member,
                "grpc_server_handled_total{grpc_code=\"Canceled\",grpc_method=\"Watch\","
                        + "grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"}",
                1);
        MetricsScrape.await(member, "etcd_debugging_mvcc_watch_stream_total", 0);
        MetricsScrape.await(member, "etcd_debugging_mvcc_watcher_total", 0);
    }

    @Test
    void countsBatchedResponsesIndividually() throws Exception {
        int watchers = 50;
        BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        StreamObserver<WatchRequest> stream =
                WatchGrpc.newStub(member.channel()).watch(new QueueingObserver(responses));
        for (int i = 0; i < watchers; i++) {
            stream.onNext(
                    WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                            .build());
            assertThat(responses.poll(30, TimeUnit.SECONDS).getCreated()).isTrue();
        }
        var _ = kv.put(put("k"));
        for (int i = 0; i < watchers; i++) {
            assertThat(responses.poll(30, TimeUnit.SECONDS).getEventsCount()).isOne();
        }
        assertThat(
                        MetricsScrape.of(member)
                                .value(
                                        "grpc_server_msg_sent_total{grpc_method=\"Watch\","
                                                + "grpc_service=\"etcdserverpb.Watch\","
                                                + "grpc_type=\"bidi_stream\"}"))
                .isEqualTo(2 * watchers);
    }

    private record QueueingObserver(BlockingQueue<WatchResponse> responses)
            implements StreamObserver<WatchResponse> {
        @Override
        public void onNext(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {}
    }

    @Test
    void countsLeaseOperations() throws Exception {
        LeaseGrpc.LeaseBlockingStub lease = LeaseGrpc.newBlockingStub(member.channel());
        var _ = lease.leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build());
        var _ = lease.leaseGrant(LeaseGrantRequest.newBuilder().setID(8).setTTL(60).build());
        assertThat(renew()).contains("\"TTL\":\"60\"");
        var _ = lease.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(8).build());
        MetricsScrape metrics = MetricsScrape.of(member);
        assertThat(metrics.value("etcd_debugging_lease_granted_total")).isEqualTo(2);
        assertThat(metrics.value("etcd_debugging_lease_renewed_total")).isEqualTo(1);
        assertThat(metrics.value("etcd_debugging_lease_revoked_total")).isEqualTo(1);
    }

    private String renew() throws Exception {
        URI uri =
                URI.create(
                        "http://127.0.0.1:" + member.address().getPort() + "/v3/lease/keepalive");
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(uri)
                                    .POST(HttpRequest.BodyPublishers.ofString("{\"ID\":7}"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    @Test
    void countsHealthChecks() throws Exception {
        assertThat(member.http("GET", "/health").statusCode()).isEqualTo(200);
        MetricsScrape metrics = MetricsScrape.of(member);
        assertThat(metrics.value("etcd_server_health_success")).isEqualTo(1);
        assertThat(metrics.value("etcd_server_health_failures")).isZero();
        assertThat(metrics.value("etcd_server_quota_backend_bytes")).isGreaterThan(1 << 20);
    }

    @Test
    void reportsProcessAndWalMetrics() throws Exception {
        MetricsScrape metrics = MetricsScrape.of(member);
        double resident = metrics.value("process_resident_memory_bytes");
        assertThat(resident).isGreaterThan(1 << 20);
        assertThat(metrics.value("process_virtual_memory_bytes")).isGreaterThan(resident);
        assertThat(metrics.value("process_cpu_seconds_total")).isPositive();
        assertThat(metrics.value("process_start_time_seconds")).isGreaterThan(1.7e9);
        assertThat(metrics.value("process_open_fds"))
                .isEqualTo(metrics.value("os_fd_used"))
                .isPositive();
        assertThat(metrics.value("process_max_fds"))
                .isEqualTo(metrics.value("os_fd_limit"))
                .isGreaterThan(metrics.value("process_open_fds"));
        assertThat(metrics.value("jangada_journal_size_in_bytes")).isPositive();
        assertThat(metrics.value("jangada_disk_total_bytes"))
                .isEqualTo((double) directory.toFile().getTotalSpace());
        assertThat(metrics.value("jangada_disk_free_bytes"))
                .isPositive()
                .isLessThan(metrics.value("jangada_disk_total_bytes"));
        assertThat(metrics.value("jangada_log_first_index")).isOne();
        assertThat(metrics.value("jangada_snapshot_index")).isZero();
        assertThat(metrics.value("jangada_memory_used_bytes{kind=\"raft\"}")).isPositive();
        assertThat(metrics.value("jangada_calls_limit")).isPositive();
        assertThat(metrics.value("jangada_calls_refused_total")).isZero();
        assertThat(metrics.value("jangada_snapshots_damaged_total")).isZero();
    }

    @Test
    void reportsTheJvmAndJangadasVersion() throws Exception {
        System.gc();
        MetricsScrape metrics = MetricsScrape.of(member);
        String heap = "{area=\"heap\"}";
        assertThat(metrics.value("jvm_memory_used_bytes" + heap)).isPositive();
        assertThat(metrics.value("jvm_memory_committed_bytes" + heap))
                .isPositive()
                .isLessThanOrEqualTo(metrics.value("jvm_memory_max_bytes" + heap));
        assertThat(metrics.value("jvm_memory_used_bytes{area=\"nonheap\"}")).isPositive();
        assertThat(member.body("/metrics"))
                .contains("# TYPE jvm_gc_collection_seconds summary\n")
                .containsPattern("jvm_gc_collection_seconds_count\\{gc=\"[^\"]+\"} [1-9]")
                .containsPattern("jvm_gc_collection_seconds_sum\\{gc=\"[^\"]+\"} [0-9]");
        assertThat(metrics.value("jvm_threads_daemon")).isPositive();
        assertThat(metrics.value("jvm_threads_current")).isPositive();
        assertThat(metrics.value("jvm_threads_peak"))
                .isGreaterThanOrEqualTo(metrics.value("jvm_threads_current"))
                .isLessThanOrEqualTo(metrics.value("jvm_threads_started_total"));
        assertThat(
                        metrics.value(
                                "jangada_build_info{version=\"" + ReportedVersions.JANGADA + "\"}"))
                .isOne();
    }
}
