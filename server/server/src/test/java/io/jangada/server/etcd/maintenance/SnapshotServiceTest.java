package io.jangada.server.etcd.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.SnapshotResponse;
import io.jangada.backup.BackupFile;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The Snapshot call, which streams a backup of a member in this JVM. */
final class SnapshotServiceTest {
    @TempDir private Path folder;

    private TestMember member;
    private KVGrpc.KVBlockingStub kv;
    private MaintenanceGrpc.MaintenanceBlockingStub maintenance;

    @BeforeEach
    void start() throws Exception {
        member = TestMember.start(folder.resolve("data"), "--backup-format=jangada");
        kv = KVGrpc.newBlockingStub(member.channel());
        maintenance = MaintenanceGrpc.newBlockingStub(member.channel());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private long put(String key, int bytes) {
        return kv.put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFrom(new byte[bytes]))
                                .build())
                .getHeader()
                .getRevision();
    }

    private long fill(int mebibytes) {
        long revision = 0;
        for (int i = 0; i < mebibytes; i++) {
            revision = put("k" + i, 1 << 20);
        }
        return revision;
    }

    private List<SnapshotResponse> all() {
        List<SnapshotResponse> all = new ArrayList<>();
        maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(all::add);
        return all;
    }

    private BackupFile saved(List<SnapshotResponse> responses) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (SnapshotResponse response : responses) {
            response.getBlob().writeTo(bytes);
        }
        Path file = Files.write(folder.resolve("backup.db"), bytes.toByteArray());
        return BackupFile.read(file, true, _ -> {});
    }

    @Test
    void streamsOneRevisionFollowedByItsHash() throws Exception {
        long revision = fill(3);
        List<SnapshotResponse> responses = all();

        long length = responses.stream().mapToLong(response -> response.getBlob().size()).sum();
        assertThat(length % 512)
                .as("etcdctl expects a 32-byte hash after whole 512-byte blocks")
                .isEqualTo(32);
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        long left = length - 32;
        for (SnapshotResponse response : responses.subList(0, responses.size() - 1)) {
            assertThat(response.getBlob().size()).isBetween(1, 256 << 10);
            left -= response.getBlob().size();
            assertThat(response.getRemainingBytes()).isEqualTo(left);
            assertThat(response.getVersion()).isEqualTo("3.6.0");
            digest.update(response.getBlob().toByteArray());
        }
        SnapshotResponse last = responses.getLast();
        assertThat(last.getRemainingBytes()).isZero();
        assertThat(last.getBlob().toByteArray()).isEqualTo(digest.digest());
        BackupFile backup = saved(responses);
        assertThat(backup.header().revision()).isEqualTo(revision);
        assertThat(backup.header().compactRevision()).isEqualTo(-1);
        assertThat(backup.header().keys()).isEqualTo(3);
        assertThat(backup.header().index()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void backsUpAnEmptyStore() throws Exception {
        assertThat(saved(all()).header().revision()).isOne();
    }

    /** A client that requests further responses only when the test says so. */
    private static final class ManualObserver
            implements ClientResponseObserver<SnapshotRequest, SnapshotResponse> {
        private final List<SnapshotResponse> responses = new ArrayList<>();
        private final CountDownLatch ended = new CountDownLatch(1);
        private Status status = Status.OK;
        private final CompletableFuture<ClientCallStreamObserver<SnapshotRequest>> call =
                new CompletableFuture<>();

        @Override
        public void beforeStart(ClientCallStreamObserver<SnapshotRequest> requests) {
            call.complete(requests);
            requests.disableAutoRequestWithInitial(1);
        }

        @Override
        public synchronized void onNext(SnapshotResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable thrown) {
            status = Status.fromThrowable(thrown);
            ended.countDown();
        }

        @Override
        public void onCompleted() {
            ended.countDown();
        }

        synchronized List<SnapshotResponse> responses() {
            return List.copyOf(responses);
        }

        Status end() throws InterruptedException {
            assertThat(ended.await(30, TimeUnit.SECONDS)).isTrue();
            return status;
        }
    }

    private ManualObserver slow() {
        ManualObserver slow = new ManualObserver();
        MaintenanceGrpc.newStub(member.channel())
                .snapshot(SnapshotRequest.getDefaultInstance(), slow);
        Await.until(() -> !slow.responses().isEmpty());
        return slow;
    }

    /**
     * The backup still has the values that are overwritten and compacted while the client is slow.
     */
    @Test
    void slowClientGetsTheRevisionAtWhichItStarted() throws Exception {
        long revision = fill(4);
        ManualObserver slow = slow();
        fill(4);
        kv.compact(CompactionRequest.newBuilder().setRevision(revision + 4).build());
        fill(1);
        slow.call.join().request(Integer.MAX_VALUE);
        assertThat(slow.end().isOk()).isTrue();
        BackupFile backup = saved(slow.responses());
        assertThat(backup.header().revision()).isEqualTo(revision);
        assertThat(backup.header().compactRevision()).isEqualTo(-1);
    }

    @Test
    void rejectsAThirdConcurrentSnapshot() throws Exception {
        fill(4);
        ManualObserver first = slow();
        ManualObserver second = slow();
        TestMember.assertRejected(
                this::all, Status.Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
        first.call.join().cancel("enough", null);
        Await.until(() -> {
            try {
                return !all().isEmpty();
            } catch (StatusRuntimeException notYet) {
                return false;
            }
        });
        second.call.join().request(Integer.MAX_VALUE);
        assertThat(second.end().isOk()).isTrue();
        assertThat(all()).isNotEmpty();
        assertThat(all()).isNotEmpty();
    }
}
