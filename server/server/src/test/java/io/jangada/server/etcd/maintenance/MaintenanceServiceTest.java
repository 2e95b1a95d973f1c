package io.jangada.server.etcd.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DefragmentRequest;
import io.jangada.api.etcdserverpb.DefragmentResponse;
import io.jangada.api.etcdserverpb.DowngradeRequest;
import io.jangada.api.etcdserverpb.HashKVRequest;
import io.jangada.api.etcdserverpb.HashKVResponse;
import io.jangada.api.etcdserverpb.HashRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc.MaintenanceBlockingStub;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.client.Client;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.kv.Disarm;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Hashes, alarms, auto-compaction and the no-op calls of the Maintenance service. */
final class MaintenanceServiceTest {
    @TempDir Path directory;
    @TempDir Path other;

    private static void put(TestMember member, String key, int bytes) {
        var _ =
                KVGrpc.newBlockingStub(member.channel())
                        .put(
                                PutRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8(key))
                                        .setValue(ByteString.copyFrom(new byte[bytes]))
                                        .build());
    }

    private static MaintenanceBlockingStub maintenance(TestMember member) {
        return MaintenanceGrpc.newBlockingStub(member.channel());
    }

    private static HashKVResponse hashKv(TestMember member, long revision) {
        return maintenance(member).hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
    }

    private static void compact(TestMember member, long revision) {
        var _ =
                KVGrpc.newBlockingStub(member.channel())
                        .compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    /** Two clusters with the same writes stand for two members. */
    @Test
    void hashDependsOnTheHistoryAndNotOnTheMember() throws Exception {
        try (TestMember one = TestMember.start(directory);
                TestMember two = TestMember.start(other)) {
            for (TestMember member : new TestMember[] {one, two}) {
                put(member, "a", 1);
                put(member, "b", 2);
                put(member, "a", 3);
            }
            HashKVResponse whole = hashKv(one, 0);
            assertThat(whole.getHashRevision()).isEqualTo(4);
            assertThat(whole.getHash()).isEqualTo(hashKv(two, 0).getHash());
            assertThat(maintenance(one).hash(HashRequest.getDefaultInstance()).getHash())
                    .isEqualTo(whole.getHash());
            put(two, "c", 1);
            assertThat(hashKv(two, 0).getHash()).isNotEqualTo(whole.getHash());
            assertThat(hashKv(two, 4).getHash()).isEqualTo(whole.getHash());

            compact(one, 4);
            compact(two, 4);
            assertThat(hashKv(one, 0).getCompactRevision()).isEqualTo(4);
            assertThat(hashKv(one, 0).getHash())
                    .isEqualTo(hashKv(two, 4).getHash())
                    .isNotEqualTo(whole.getHash());
            assertThatThrownBy(() -> hashKv(one, 3)).hasMessageContaining("has been compacted");
            assertThatThrownBy(() -> hashKv(one, 5)).hasMessageContaining("is a future revision");
        }
    }

    private static AlarmResponse alarm(TestMember member, AlarmAction action) {
        return alarm(member, action, AlarmType.NOSPACE);
    }

    private static AlarmResponse alarm(TestMember member, AlarmAction action, AlarmType type) {
        return maintenance(member)
                .alarm(AlarmRequest.newBuilder().setAction(action).setAlarm(type).build());
    }

    @Test
    void disarmClearsTheNoSpaceAlarm() throws Exception {
        try (TestMember member = TestMember.start(directory, "--quota-backend-bytes=100000")) {
            assertThat(alarm(member, AlarmAction.DEACTIVATE).getAlarmsCount()).isZero();
            put(member, "a", 90_000);
            assertThatThrownBy(() -> put(member, "b", 20_000))
                    .hasMessageContaining("database space exceeded");
            assertThatThrownBy(() -> put(member, "b", 1)).hasMessageContaining("exceeded");
            assertThat(alarm(member, AlarmAction.GET).getAlarmsList())
                    .singleElement()
                    .matches(alarm -> alarm.getAlarm() == AlarmType.NOSPACE);
            assertThat(alarm(member, AlarmAction.DEACTIVATE, AlarmType.CORRUPT).getAlarmsCount())
                    .isZero();
            assertThat(alarm(member, AlarmAction.GET, AlarmType.CORRUPT).getAlarmsCount()).isZero();
            assertThat(alarm(member, AlarmAction.GET, AlarmType.NONE).getAlarmsCount())
                    .isEqualTo(1);
            assertThat(alarm(member, AlarmAction.DEACTIVATE).getAlarmsCount()).isEqualTo(1);
            assertThat(alarm(member, AlarmAction.GET).getAlarmsCount()).isZero();
            put(member, "b", 1);
        }
    }

    @Test
    void acceptsAWriteAfterADisarmThatTheMemberHasNotApplied() throws Exception {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        try (TestMember member = TestMember.start(directory, "--quota-backend-bytes=100000")) {
            put(member, "a", 90_000);
            assertThatThrownBy(() -> put(member, "b", 20_000)).hasMessageContaining("exceeded");
            member.commitWithoutApplying(
                    member.replica().encode(Caller.MEMBER, new Disarm()), resumed);

            var kv = KVGrpc.newFutureStub(member.channel());
            ByteString key = ByteString.copyFromUtf8("b");
            var written = kv.put(PutRequest.newBuilder().setKey(key).build());
            // The member takes the calls of one connection in order.
            kv.range(RangeRequest.newBuilder().setKey(key).setSerializable(true).build()).get();
            resumed.complete(true);

            assertThat(written.get().getHeader().getRevision()).isEqualTo(3);
        } finally {
            resumed.complete(true);
        }
    }

    @Test
    void cancelledWriteStaysChargedWhileItWaitsForTheStateOfTheQuota() throws Exception {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        try (TestMember member = TestMember.start(directory, "--quota-backend-bytes=100000")) {
            put(member, "a", 90_000);
            assertThatThrownBy(() -> put(member, "b", 20_000)).hasMessageContaining("exceeded");
            member.commitWithoutApplying(new AuthCommand.AddRole("any"), resumed);
            MemoryAccount memory = member.memory();
            var kv = KVGrpc.newFutureStub(member.channel());
            ByteString large = ByteString.copyFrom(new byte[1 << 20]);
            ByteString key = ByteString.copyFromUtf8("b");

            var written = kv.put(PutRequest.newBuilder().setKey(key).setValue(large).build());
            Await.until(() -> memory.usedBytes(MemoryKind.REQUESTS) >= large.size());
            RangeRequest local =
                    RangeRequest.newBuilder().setKey(key).setSerializable(true).build();
            kv.range(local).get();
            written.cancel(true);
            kv.range(local).get();

            assertThat(memory.usedBytes(MemoryKind.REQUESTS)).isGreaterThanOrEqualTo(large.size());
            resumed.complete(true);
            Await.until(() -> memory.usedBytes(MemoryKind.REQUESTS) == 0);
        } finally {
            resumed.complete(true);
        }
    }

    @Test
    void disarmingAnAlarmThatDoesNotExistLeavesNoSpaceRaised() throws Exception {
        try (TestMember member = TestMember.start(directory, "--quota-backend-bytes=100000")) {
            put(member, "a", 90_000);
            assertThatThrownBy(() -> put(member, "b", 20_000)).hasMessageContaining("exceeded");
            long self = alarm(member, AlarmAction.GET).getAlarms(0).getMemberID();
            AlarmRequest disarm =
                    AlarmRequest.newBuilder()
                            .setAction(AlarmAction.DEACTIVATE)
                            .setAlarm(AlarmType.NOSPACE)
                            .setMemberID(self)
                            .build();
            for (AlarmRequest.Builder other :
                    List.of(
                            disarm.toBuilder().setMemberID(self ^ 2),
                            disarm.toBuilder().setAlarm(AlarmType.NONE),
                            disarm.toBuilder().setAlarmValue(77))) {
                assertThat(maintenance(member).alarm(other.build()).getAlarmsList()).isEmpty();
                assertThat(alarm(member, AlarmAction.GET).getAlarmsCount()).isEqualTo(1);
            }
            assertThat(maintenance(member).alarm(disarm).getAlarmsCount()).isEqualTo(1);
            assertThat(alarm(member, AlarmAction.GET).getAlarmsCount()).isZero();
        }
    }

    @Test
    void restartWithLargerQuotaClearsTheNoSpaceAlarm() throws Exception {
        try (TestMember member = TestMember.start(directory, "--quota-backend-bytes=100000")) {
            put(member, "a", 90_000);
            assertThatThrownBy(() -> put(member, "b", 20_000)).hasMessageContaining("exceeded");
        }
        try (TestMember member = TestMember.start(directory, "--quota-backend-bytes=200000")) {
            assertThat(alarm(member, AlarmAction.GET).getAlarmsCount()).isZero();
            put(member, "b", 20_000);
        }
    }

    @Test
    void autoCompactionCompactsOldHistory() throws Exception {
        try (TestMember member = TestMember.start(directory, "--auto-compaction-retention=500ms")) {
            put(member, "a", 1);
            put(member, "a", 2);
            Await.until(() -> hashKv(member, 0).getCompactRevision() >= 3);
        }
    }

    /** With authentication, a client needs the root role to compact. */
    @Test
    void autoCompactionWorksWithAuthEnabled() throws Exception {
        try (TestMember member = TestMember.start(directory, "--auto-compaction-retention=500ms");
                Client root = member.client().user("root", "secret").build()) {
            member.enableAuth();
            root.put("a", "1");
            root.put("a", "2");
            while (MetricsScrape.of(member).value("etcd_debugging_mvcc_compact_revision") < 3) {
                LockSupport.parkNanos(10_000_000);
            }
        }
    }

    @Test
    void defragmentIsANoOpAndDowngradeIsRejected() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            assertThat(maintenance(member).defragment(DefragmentRequest.getDefaultInstance()))
                    .isEqualTo(DefragmentResponse.getDefaultInstance());
            assertThatThrownBy(() ->
                            maintenance(member).downgrade(DowngradeRequest.getDefaultInstance()))
                    .hasMessageContaining("invalid downgrade target version");
            DowngradeRequest cancel =
                    DowngradeRequest.newBuilder()
                            .setAction(DowngradeRequest.DowngradeAction.CANCEL)
                            .build();
            assertThatThrownBy(() -> maintenance(member).downgrade(cancel))
                    .hasMessage("FAILED_PRECONDITION: etcdserver: no inflight downgrade job");
            AlarmRequest raise =
                    AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).build();
            assertThatThrownBy(() -> maintenance(member).alarm(raise))
                    .hasMessageStartingWith("UNIMPLEMENTED");
            MetricsScrape series = MetricsScrape.of(member);
            assertThat(series.value("etcd_disk_defrag_inflight")).isZero();
            assertThat(series.value("etcd_disk_backend_commit_duration_seconds_count")).isZero();
        }
    }
}
