package io.jangada.server.etcd.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.BackupNowRequest;
import io.jangada.api.jangadapb.BackupNowResponse;
import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.api.jangadapb.StandbyPromoteRequest;
import io.jangada.backup.archive.BackupTargets;
import io.jangada.backup.archive.restore.Downloads;
import io.jangada.backup.archive.restore.Replay;
import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.targets.BackupKeys;
import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.kv.Lease;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.store.Store;
import io.jangada.server.support.RealEtcd;
import io.jangada.server.support.TestMember;
import io.jangada.standby.backup.StandbyReplayer;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The continuous backup of a standby. */
final class StandbyBackupTest {
    private record Restored(long revision, long keys, List<Long> leaseTtls) {}

    @TempDir private Path folder;

    private String backupFlag() {
        return "--backup-to=" + folder.resolve("backup");
    }

    private TestMember follow(String source) throws Exception {
        return TestMember.start(folder.resolve("standby"), "--follow=" + source, backupFlag());
    }

    private static long put(Channel to, String key, long lease) {
        var request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease);
        return KVGrpc.newBlockingStub(to).put(request.build()).getHeader().getRevision();
    }

    private static BackupNowResponse backUpNow(TestMember member) {
        return AdminGrpc.newBlockingStub(member.channel())
                .backupNow(BackupNowRequest.getDefaultInstance());
    }

    private static String save(TestMember member, long revision) {
        Await.until(
                "revision " + revision,
                () ->
                        member.replica().backupObstacle() == null
                                && member.replica().store().revision() == revision);
        BackupNowResponse saved = backUpNow(member);
        assertThat(saved.getRevision()).isEqualTo(revision);
        return saved.getTimeline();
    }

    private Downloads downloads() {
        return new Downloads(folder.resolve("scratch"), Runnable::run, _ -> {});
    }

    private static BackupTarget open(String timeline) {
        return BackupTargets.openForTool(timeline, BackupKeys.NONE, _ -> {});
    }

    private Restored restore(String timeline, long revision) throws IOException {
        try (BackupTarget target = open(timeline);
                var database = new DurableDatabase(new MemoryEngineDirectory(), 1 << 20)) {
            database.open();
            Replay.Result result =
                    new Replay(
                                    Timeline.findAll(target).getFirst(),
                                    new RestorePoint.AtRevision(revision),
                                    database,
                                    new StandbyReplayer(database),
                                    _ -> {})
                            .run(downloads());
            try (StoreImage image = result.snapshot()) {
                assertThat(result.moment().revision()).isEqualTo(image.revision());
                Store store = database.store();
                return new Restored(
                        image.revision(),
                        store.keys(),
                        store.leases().stream().map(Lease::ttl).toList());
            }
        }
    }

    private TimelineReport verify(String timeline) throws IOException {
        try (BackupTarget target = open(timeline)) {
            return TimelineReport.verify(Timeline.findAll(target).getFirst(), downloads());
        }
    }

    @Test
    void restoresEveryRevisionOfEtcdAndKeepsThemAcrossANewCopy() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(Files.createDirectory(folder.resolve("etcd")))) {
            Channel source = etcd.channel();
            String timeline;
            try (TestMember standby = follow(etcd.endpoint())) {
                timeline = save(standby, put(source, "first", 0));
            }
            // The standby receives these in one command.
            LeaseGrpc.newBlockingStub(source)
                    .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
            for (int revision = 3; revision <= 8; revision++) {
                put(source, "k" + revision, 7);
            }
            try (TestMember standby = follow(etcd.endpoint())) {
                assertThat(save(standby, 8)).isEqualTo(timeline);
            }
            assertThat(verify(timeline).defects()).isEmpty();

            put(source, "compacted", 0);
            put(source, "compacted", 0);
            long copied = put(source, "copied", 0);
            KVGrpc.newBlockingStub(source)
                    .compact(CompactionRequest.newBuilder().setRevision(copied).build());
            try (TestMember standby = follow(etcd.endpoint())) {
                assertThat(save(standby, copied)).isEqualTo(timeline);
            }

            for (long revision = 3; revision <= 8; revision++) {
                assertThat(restore(timeline, revision))
                        .isEqualTo(new Restored(revision, revision - 1, List.of(600L)));
            }
            assertThat(restore(timeline, copied).keys()).isEqualTo(9);
            assertThat(verify(timeline).spans()).hasSize(2);
        }
    }

    @Test
    void sharesTheTargetOfItsSourceAndContinuesAcrossThePromotion() throws Exception {
        try (TestMember source = TestMember.start(folder.resolve("source"), backupFlag());
                TestMember standby = follow("127.0.0.1:" + source.address().getPort())) {
            String timeline = save(standby, put(source.channel(), "a", 0));
            long followed = put(source.channel(), "b", 0);
            save(standby, followed);
            StandbyGrpc.newBlockingStub(standby.channel())
                    .promote(StandbyPromoteRequest.newBuilder().setForce(true).build());
            long own = put(standby.channel(), "own", 0);

            assertThat(save(standby, own)).isEqualTo(timeline);
            assertThat(verify(timeline).defects()).isEmpty();
            assertThat(restore(timeline, followed).keys()).isEqualTo(2);
            assertThat(restore(timeline, own).keys()).isEqualTo(3);
            assertThatIOException()
                    .isThrownBy(() -> restore(timeline, followed + 1))
                    .withMessageContaining("the revision jumped from " + followed);
            String ofSource = save(source, followed);
            assertThat(ofSource).isNotEqualTo(timeline);
            assertThat(restore(ofSource, followed).keys()).isEqualTo(2);
        }
    }

    @Test
    void savesNothingBeforeTheFirstCopy() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                TestMember standby = follow("127.0.0.1:" + silent.getLocalPort())) {

            TestMember.assertRejected(
                    () -> backUpNow(standby),
                    Status.Code.FAILED_PRECONDITION,
                    "jangada: cannot back up: this standby has no copy of its source yet");
            assertThat(standby.body("/metrics")).contains("jangada_backup_uploading 0");
        }
    }
}
