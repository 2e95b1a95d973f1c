package io.jangada.server.etcd.kv;

import static io.jangada.testing.server.SessionCalls.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.frontend.http.EventLoops;
import io.jangada.kv.KeyRange;
import io.jangada.server.support.GuardedEngine;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.TestMember;
import io.jangada.testing.server.SessionCalls;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The KV service on the engine: no event loop waits for the disk, and no pin is left behind. */
@Tag("long")
final class KvOnDiskTest {
    private static final int KEYS = 8;
    private static final ByteString VALUE = text("v".repeat(400_000));
    private static final RangeRequest LARGE =
            RangeRequest.newBuilder().setKey(text("large/")).setRangeEnd(text("large0")).build();
    private static final RangeRequest ABSENT =
            RangeRequest.newBuilder().setKey(text("absent")).build();

    @TempDir private static Path directory;
    private static TestMember member;
    private static GuardedEngine engine;
    private static KVGrpc.KVBlockingStub kv;

    @BeforeAll
    static void start() throws Exception {
        member = TestMember.start(directory);
        engine = new GuardedEngine(member);
        kv = KVGrpc.newBlockingStub(member.channel());
        for (int i = 0; i < KEYS; i++) {
            kv.put(put("large/" + i).build());
        }
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @AfterEach
    void leavesNothingBehind() throws Exception {
        engine.failing = false;
        engine.cold = true;
        engine.close();
        engine.awaitNoPins();
        MetricsScrape.await(member, "jangada_response_memory_bytes", 0);
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(text(key)).setValue(VALUE);
    }

    private static TxnRequest.Builder readingLarge() {
        return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(LARGE));
    }

    private static TxnRequest writingAndReadingLarge() {
        return readingLarge()
                .addSuccess(RequestOp.newBuilder().setRequestPut(SessionCalls.put("written", "v")))
                .build();
    }

    private static void assertLarge(List<KeyValue> pairs) {
        assertThat(pairs.stream().filter(pair -> pair.getValue().equals(VALUE)).count())
                .isEqualTo(KEYS);
    }

    @Test
    void guardNoticesAReadOnAnEventLoop(@TempDir Path other) throws Exception {
        try (TestMember unguarded = TestMember.start(other)) {
            GuardedEngine guard = new GuardedEngine(unguarded);
            EventLoops.connections()
                    .submit(() ->
                            unguarded.replica().store().range(io.jangada.kv.Range.of(KeyRange.ALL)))
                    .await();
            assertThatThrownBy(guard::close).hasMessage("an event loop read from the disk");
        }
    }

    @Test
    void singleKeyThatIsNotCachedIsReadOffTheEventLoop() throws Exception {
        int before = engine.diskReads();
        // The store remembers the last key that it did not find.
        RangeRequest.Builder get = RangeRequest.newBuilder();
        assertThat(kv.range(get.setKey(text("absent1")).build()).getCount()).isZero();
        assertThat(kv.withCompression("gzip").range(get.setKey(text("absent2")).build()).getCount())
                .isZero();
        assertThat(kv.range(get.setKey(text("absent3")).setSerializable(true).build()).getCount())
                .isZero();
        TxnRequest txn =
                TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder().setKey(text("absent")).setVersion(0))
                        .addSuccess(RequestOp.newBuilder().setRequestRange(ABSENT))
                        .build();
        assertThat(kv.txn(txn).getSucceeded()).isTrue();
        assertThat(RawCalls.json(member, "/v3/kv/range", "{\"key\":\"YQ==\"}").statusCode())
                .isEqualTo(200);
        assertThat(engine.diskReads()).isGreaterThanOrEqualTo(before + 5);
    }

    @Test
    void cachedKeyIsReadWithoutAnotherThread() {
        kv.put(SessionCalls.put("cached", "v"));
        engine.cold = false;
        int before = engine.diskReads();
        assertThat(kv.range(RangeRequest.newBuilder().setKey(text("cached")).build()).getCount())
                .isOne();
        assertThat(engine.diskReads()).isEqualTo(before);
    }

    @Test
    void largeResultsAreStreamedAndCounted() throws Exception {
        String sent = "etcd_network_client_grpc_sent_bytes_total";
        double before = MetricsScrape.of(member).value(sent);
        RangeResponse range = kv.range(LARGE);
        assertLarge(range.getKvsList());
        assertThat(MetricsScrape.of(member).value(sent))
                .isEqualTo(before + range.getSerializedSize());

        assertLarge(kv.txn(readingLarge().build()).getResponses(0).getResponseRange().getKvsList());
        assertLarge(
                kv.txn(writingAndReadingLarge()).getResponses(0).getResponseRange().getKvsList());
        List<KeyValue> streamed = new ArrayList<>();
        kv.rangeStream(LARGE)
                .forEachRemaining(chunk -> streamed.addAll(chunk.getRangeResponse().getKvsList()));
        assertLarge(streamed);

        kv.put(put("gone").build());
        assertThat(kv.put(put("gone").setPrevKv(true).build()).getPrevKv().getValue().equals(VALUE))
                .isTrue();
        DeleteRangeRequest delete =
                DeleteRangeRequest.newBuilder().setKey(text("gone")).setPrevKv(true).build();
        assertThat(kv.deleteRange(delete).getPrevKvs(0).getValue().equals(VALUE)).isTrue();
    }

    /** The keys take more than a scan has without asking. */
    @Test
    void listWithoutValuesIsScannedOnce() {
        for (int batch = 0; batch < 10; batch++) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int i = 0; i < 100; i++) {
                puts.addSuccessBuilder()
                        .setRequestPut(SessionCalls.put("many/" + batch + i + "k".repeat(800), ""));
            }
            kv.txn(puts.build());
        }
        RangeRequest.Builder list =
                RangeRequest.newBuilder()
                        .setKey(text("many/"))
                        .setRangeEnd(text("many0"))
                        .setKeysOnly(true);
        List<KeyValue> expected = kv.range(list.clone().setKeysOnly(false).build()).getKvsList();
        int before = engine.diskReads();
        assertThat(kv.range(list.clone().setMaxModRevision(1).build()).getKvsCount()).isZero();
        int oneScan = engine.diskReads() - before;

        assertThat(kv.range(list.build()).getKvsList()).hasSize(1_000).isEqualTo(expected);
        assertThat(engine.diskReads()).isEqualTo(before + 2 * oneScan);
    }

    @Test
    void rangeStreamSendsVeryLargeChunksInPieces() {
        ByteString value = text("w".repeat(1_400_000));
        for (int i = 0; i < 3; i++) {
            kv.put(put("huge/" + i).setValue(value).build());
        }
        List<RangeResponse> chunks = new ArrayList<>();
        kv.rangeStream(LARGE.toBuilder().setKey(text("huge/")).setRangeEnd(text("huge0")).build())
                .forEachRemaining(chunk -> chunks.add(chunk.getRangeResponse()));
        assertThat(chunks.stream().map(chunk -> chunk.getKvs(0).getValue().equals(value)))
                .containsExactly(true, true, true);
        assertThat(chunks.getLast().getCount()).isEqualTo(3);
    }

    @Test
    void streamsOverTls(@TempDir Path folder, @TempDir Path other) throws Exception {
        TestCertificates certificates = new TestCertificates(folder).member("db");
        try (TestMember secure =
                        TestMember.start(
                                other, certificates.clientTlsFlags("db").toArray(String[]::new));
                Client client =
                        certificates
                                .clientBuilder(secure.address())
                                .timeout(Duration.ofMinutes(1))
                                .build()) {
            client.put(text("a"), VALUE);
            client.put(text("b"), VALUE);
            assertThat(
                            client.get(Operation.Get.of(Range.prefix(""))).kvs().stream()
                                    .map(pair -> pair.value().equals(VALUE)))
                    .containsExactly(true, true);
        }
    }

    @Test
    void sessionStreamsTheFirstResponseAndDoesNotCacheIt() {
        Channel request =
                SessionCalls.attempt(member.channel(), SessionCalls.open(member.channel(), 0), 1);
        TxnRequest txn = writingAndReadingLarge();
        assertLarge(
                SessionCalls.kv(request).txn(txn).getResponses(0).getResponseRange().getKvsList());
        assertThatThrownBy(() -> SessionCalls.kv(request).txn(txn))
                .hasMessageContaining("its response is unavailable");
    }

    @Test
    void callsThatEndAtAnyMomentReleaseTheirPins() {
        KVGrpc.KVFutureStub calls = KVGrpc.newFutureStub(member.channel());
        for (int micros = 100; micros < 100_000; micros += micros / 4) {
            KVGrpc.KVFutureStub hurried = calls.withDeadlineAfter(micros, TimeUnit.MICROSECONDS);
            var _ = hurried.range(LARGE);
            var _ = hurried.withCompression("gzip").range(LARGE);
            var _ = hurried.txn(writingAndReadingLarge());
            assertThat(kv.range(ABSENT).getCount()).isZero();
        }
        kv.put(SessionCalls.put("after", "all"));
    }

    @Test
    void failedEngineIsUnavailable() {
        engine.failing = true;
        assertThatThrownBy(() -> kv.range(ABSENT.toBuilder().setKey(text("never read")).build()))
                .hasMessageStartingWith("UNAVAILABLE");
        assertThatThrownBy(() -> kv.range(LARGE)).hasMessageStartingWith("UNAVAILABLE");
        assertThatThrownBy(() -> kv.rangeStream(LARGE).next())
                .hasMessageStartingWith("UNAVAILABLE");
        // The apply thread finds the pairs, and reading them for the response fails.
        assertThatThrownBy(() -> kv.txn(writingAndReadingLarge()))
                .hasMessageStartingWith("UNAVAILABLE");
    }

    @Test
    void permissionsForALeaseAreCheckedOffTheEventLoop(@TempDir Path other) throws Exception {
        try (TestMember secured = TestMember.start(other, "--bcrypt-cost=4");
                GuardedEngine guard = new GuardedEngine(secured);
                Client root = secured.client().build()) {
            long lease = root.grantLease(3600).id();
            root.users().add("alice", "secret");
            root.users().addRole("own");
            root.users()
                    .grant(
                            "own",
                            new Permission(Range.prefix("alice/"), Permission.Type.READWRITE));
            root.users().grantRole("alice", "own");
            secured.enableAuth();
            try (Client alice = secured.client().user("alice", "secret").build()) {
                alice.put(Operation.Put.of(text("alice/a"), VALUE).lease(lease));
                alice.put(Operation.Put.of(text("alice/b"), VALUE).lease(lease));
                assertThat(alice.get(Operation.Get.of(Range.prefix("alice/"))).kvs()).hasSize(2);
                alice.revokeLease(lease);
            }
            assertThat(guard.diskReads()).isPositive();
        }
    }
}
