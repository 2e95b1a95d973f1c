package io.jangada.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.server.support.GuardedEngine;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.server.SessionCalls;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** The test takes a member's memory for large responses, with the overdraft, and gives it back. */
@Timeout(60)
final class ResponseBackpressureTest {
    @TempDir private static Path directory;
    private static TestMember member;
    private static MemoryAccount account;
    private static KVGrpc.KVBlockingStub kv;
    private static KVGrpc.KVFutureStub futureKv;
    private static Reservation taken;

    @BeforeAll
    static void start() throws Exception {
        member = TestMember.start(directory);
        account = member.memory();
        kv = KVGrpc.newBlockingStub(member.channel());
        futureKv = KVGrpc.newFutureStub(member.channel());
        taken = account.newClient().newReservation(MemoryKind.RESPONSES);
        MetricsScrape.await(member, "jangada_store_on_disk", 1);
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @AfterEach
    void leavesNothingBehind() {
        taken.clear();
        Await.until(() -> account.usedBytes(MemoryKind.RESPONSES) == 0);
    }

    private void takeMemory() {
        taken.forceResize(account.totalBytes());
    }

    private static void awaitWaiters(int count) {
        Await.until(() -> account.waiterCount(MemoryKind.RESPONSES) >= count);
    }

    private static RangeRequest get(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    @Test
    void readWhoseResultHasGrownWaitsAgain() throws Exception {
        kv.put(SessionCalls.put("grows", "v".repeat(50_000)));
        long all = account.attainableBytes(MemoryKind.RESPONSES);
        takeMemory();
        Future<RangeResponse> read = futureKv.range(get("grows"));
        awaitWaiters(1);
        kv.put(SessionCalls.put("grows", "v".repeat(1 << 20)).toBuilder().clearPrevKv().build());
        taken.forceResize(all - 200_000);
        awaitWaiters(1);
        taken.clear();
        assertThat(read.get().getKvs(0).getValue().size()).isEqualTo(1 << 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {200_000, 1 << 20})
    void appliedWritesKeepTheirResponsesUntilThereIsRoom(int bytes) throws Exception {
        PutRequest put =
                SessionCalls.put("replaced", "v".repeat(bytes)).toBuilder().setPrevKv(true).build();
        kv.put(put);
        takeMemory();
        List<Future<PutResponse>> writes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            writes.add(futureKv.put(put));
        }
        awaitWaiters(1);
        taken.clear();
        for (Future<PutResponse> write : writes) {
            assertThat(write.get().getPrevKv().getValue().size()).isEqualTo(bytes);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {40_000, 80_000})
    void shortWriteGetsItsLongResultAfterAWaitAndACompaction(int bytes) throws Exception {
        List<KeyValue> before = new ArrayList<>();
        for (String key : List.of("p", "d", "r")) {
            kv.put(SessionCalls.put(key, key.repeat(bytes)));
            before.add(kv.range(get(key)).getKvs(0));
        }
        compactAll();
        takeMemory();
        Future<TxnResponse> write =
                futureKv.txn(
                        TxnRequest.newBuilder()
                                .addSuccess(
                                        RequestOp.newBuilder()
                                                .setRequestPut(
                                                        SessionCalls.put("p", "new").toBuilder()
                                                                .setPrevKv(true)))
                                .addSuccess(
                                        RequestOp.newBuilder()
                                                .setRequestDeleteRange(
                                                        DeleteRangeRequest.newBuilder()
                                                                .setKey(SessionCalls.text("d"))
                                                                .setPrevKv(true)))
                                .addSuccess(RequestOp.newBuilder().setRequestRange(get("r")))
                                .build());
        Await.until(() -> write.isDone() || account.waiterCount(MemoryKind.RESPONSES) > 0);
        assertThat(account.usedBytes(MemoryKind.RESPONSES) - taken.bytes()).isLessThan(4096);
        compactAll();
        taken.clear();
        TxnResponse response = write.get();
        assertThat(
                        List.of(
                                response.getResponses(0).getResponsePut().getPrevKv(),
                                response.getResponses(1).getResponseDeleteRange().getPrevKvs(0),
                                response.getResponses(2).getResponseRange().getKvs(0)))
                .isEqualTo(before);
        try (GuardedEngine engine = new GuardedEngine(member)) {
            engine.awaitNoPins();
        }
    }

    private static void compactAll() {
        long revision = kv.put(SessionCalls.put("tick", "")).getHeader().getRevision();
        kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    @Test
    void keysOfALeaseAndMetricsWaitButHealthAndShortReadsDoNot() throws Exception {
        LeaseGrpc.LeaseFutureStub leases = LeaseGrpc.newFutureStub(member.channel());
        long id =
                leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).get().getID();
        kv.put(SessionCalls.put("k".repeat(30_000), "").toBuilder().setLease(id).build());
        kv.put(SessionCalls.put("short", "v".repeat(5000)));
        takeMemory();
        Future<LeaseTimeToLiveResponse> keys =
                leases.leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
        FutureTask<String> metrics = new FutureTask<>(() -> member.body("/metrics"));
        Thread.startVirtualThread(metrics);
        awaitWaiters(2);
        assertThat(member.body("/health")).contains("true");
        assertThat(kv.range(get("short")).getCount()).isOne();
        taken.clear();
        assertThat(keys.get().getKeysCount()).isOne();
        assertThat(metrics.get()).contains("jangada_response_memory_max_bytes");
    }

    @Test
    void transportDropsAnUnreservedResponseThatFindsNoRoom() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(member.channel());
        for (int i = 0; i < 20; i++) {
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(i + "r".repeat(1000)).build());
        }
        AuthRoleListRequest list = AuthRoleListRequest.getDefaultInstance();
        takeMemory();
        assertThatThrownBy(() -> auth.roleList(list))
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "no memory for its response");
        taken.forceResize(account.attainableBytes(MemoryKind.RESPONSES));
        assertThat(auth.roleList(list).getRolesCount()).as("from the overdraft").isEqualTo(20);
    }
}
