package io.jangada.server.etcd.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.client.Client;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.raft.Bytes;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.server.StoreFiles;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests what two voters whose stores differ show to clients and operators. */
@Tag("long")
final class CorruptAlarmTest {
    private static final String CORRUPT = "etcdserver: corrupt cluster";
    private static final ByteString KEY = ByteString.copyFromUtf8("planted");

    /** A request for a consistency check that is not urgent. */
    private static final Bytes CHECK = Bytes.owned(new byte[] {(byte) 0xA7, 1, 0});

    @TempDir private Path folder;
    private final List<TestMember> members = new ArrayList<>();
    private List<Integer> ports;

    @BeforeEach
    void startWithDifferentStores() throws Exception {
        ports = List.of(FreePorts.free(), FreePorts.free());
        launch();
        members.forEach(TestMember::awaitReady);
        members.forEach(TestMember::awaitLatestClusterVersion);
        stop();
        StoreFiles.putBehindTheLog(folder.resolve("m0"), "planted", "value");
    }

    @AfterEach
    void stop() {
        members.forEach(TestMember::close);
        members.clear();
    }

    @Test
    void servesOnlyOperatorsUntilTheAlarmIsDisarmed() throws Exception {
        launch();
        members.forEach(TestMember::awaitReady);
        TestMember member = members.getFirst();
        CompletableFuture<Status> watchEnd = watch(member);

        raiseAlarms();

        var kv = KVGrpc.newBlockingStub(member.channel());
        var maintenance = MaintenanceGrpc.newBlockingStub(member.channel());
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
        assertCorrupt(() -> kv.range(get));
        assertCorrupt(() -> kv.put(PutRequest.newBuilder().setKey(KEY).build()));
        assertCorrupt(() -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next());
        assertThat(watchEnd.join().getCode()).isEqualTo(Status.Code.DATA_LOSS);
        assertThat(member.body("/health")).contains("ALARM CORRUPT");
        assertThat(member.body("/readyz")).contains("[-]data_corruption failed: alarm activated");
        assertThat(member.body("/livez")).isEqualTo("ok\n");
        assertThat(member.body("/metrics"))
                .contains(
                        "jangada_corrupt_alarm 1",
                        "jangada_consistency_checks_total{verdict=\"disputed\"}");
        assertThat(maintenance.status(StatusRequest.getDefaultInstance()).getErrorsList())
                .filteredOn(error -> error.endsWith("alarm:CORRUPT "))
                .hasSize(2);
        assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
                .extracting(AlarmMember::getAlarm)
                .containsExactly(AlarmType.CORRUPT, AlarmType.CORRUPT);
        var cluster = ClusterGrpc.newBlockingStub(member.channel());
        assertThat(cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersCount())
                .isEqualTo(2);
    }

    @Test
    void onlyRootDisarmsAndTheMembersThenServeAgain() throws Exception {
        launch("--bcrypt-cost=4");
        members.forEach(TestMember::awaitReady);
        TestMember member = members.getFirst();
        member.enableAuth();
        raiseAlarms();
        AlarmRequest disarmAll =
                AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                        .setAlarm(AlarmType.CORRUPT)
                        .build();
        assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(member.channel()).alarm(disarmAll))
                .hasMessageContaining("user name is empty");

        try (Client root = member.client().user("root", "secret").build()) {
            assertThat(root.maintenance().disarm().alarms()).hasSize(2);

            awaitTrust(StoreTrust.TRUSTED);
            assertThat(root.get("planted")).isPresent();
        }
        Await.until(() -> Files.notExists(folder.resolve("m0/alarm")));
    }

    @Test
    void noLeaseExpiresWhileClientsCannotRenewIt() throws Exception {
        launch();
        members.forEach(TestMember::awaitReady);
        TestMember member = members.getFirst();
        long ttlSeconds = 3;
        var _ =
                LeaseGrpc.newBlockingStub(member.channel())
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build());
        raiseAlarms();
        for (TestMember each : members.reversed()) {
            // On a busy machine, a revocation from before the alarm may still be in flight.
            CompletableFuture<Object> applied = new CompletableFuture<>();
            each.replica().proposeEncoded(CHECK, applied::complete);
            applied.join();
        }
        int leases = member.replica().store().leaseCount();

        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds + 1);
        Await.until(() -> System.nanoTime() - end > 0);

        assertThat(member.replica().store().leaseCount()).isEqualTo(leases);
    }

    @Test
    void initialCheckServesNoCallAndDamagedAlarmFileStillCounts() throws Exception {
        launch("--initial-corrupt-check");
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
        var kv = KVGrpc.newBlockingStub(members.getFirst().channel());
        while (members.getFirst().replica().trust() == StoreTrust.UNCHECKED) {
            assertThatThrownBy(() -> kv.range(get)).hasMessageContaining("etcdserver: ");
        }
        awaitTrust(StoreTrust.DISPUTED);
        stop();
        Files.writeString(folder.resolve("m0/alarm"), "\0\0\0");

        members.add(TestMember.launch(folder, ports, 0));

        assertThat(members.getFirst().replica().trust()).isEqualTo(StoreTrust.SUSPECT);
    }

    /** The election timeout leaves the initial check ten seconds on a busy machine. */
    private void launch(String... flags) throws Exception {
        List<String> all =
                new ArrayList<>(List.of("--election-timeout=1000", "--heartbeat-interval=100"));
        all.addAll(List.of(flags));
        for (int i = 0; i < ports.size(); i++) {
            members.add(TestMember.launch(folder, ports, i, all.toArray(String[]::new)));
        }
    }

    private void raiseAlarms() {
        members.getFirst().replica().proposeEncoded(CHECK, _ -> {});
        awaitTrust(StoreTrust.DISPUTED);
        Await.until(() -> members.getFirst().replica().corruptMembers().size() == 2);
    }

    private void awaitTrust(StoreTrust trust) {
        Await.until(() -> members.stream().allMatch(member -> member.replica().trust() == trust));
    }

    /** Opens a watch, and returns the status with which it ends. */
    private static CompletableFuture<Status> watch(TestMember member) {
        CompletableFuture<Void> created = new CompletableFuture<>();
        CompletableFuture<Status> end = new CompletableFuture<>();
        StreamObserver<WatchResponse> responses =
                new StreamObserver<>() {
                    @Override
                    public void onNext(WatchResponse response) {
                        created.complete(null);
                    }

                    @Override
                    public void onError(Throwable error) {
                        end.complete(Status.fromThrowable(error));
                    }

                    @Override
                    public void onCompleted() {
                        end.complete(Status.OK);
                    }
                };
        WatchGrpc.newStub(member.channel())
                .watch(responses)
                .onNext(
                        WatchRequest.newBuilder()
                                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                                .build());
        created.orTimeout(1, TimeUnit.MINUTES).join();
        return end.orTimeout(1, TimeUnit.MINUTES);
    }

    private static void assertCorrupt(Runnable call) {
        TestMember.assertRejected(call, Status.Code.DATA_LOSS, CORRUPT);
    }
}
