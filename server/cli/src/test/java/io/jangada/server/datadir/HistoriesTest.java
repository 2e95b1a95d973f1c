package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.HashKVRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.cli.TestCommands;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.History.Cause;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** What clients see after a restore and after {@code --force-new-cluster}. */
@Tag("long")
class HistoriesTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private static final long TEN_TO_THE_14 = 100_000_000_000_000L;

    @TempDir private Path folder;

    private static long put(TestMember member) {
        return KVGrpc.newBlockingStub(member.channel())
                .put(PutRequest.newBuilder().setKey(KEY).build())
                .getHeader()
                .getRevision();
    }

    private static long read(TestMember member, long revision) {
        return KVGrpc.newBlockingStub(member.channel())
                .range(RangeRequest.newBuilder().setKey(KEY).setRevision(revision).build())
                .getKvs(0)
                .getModRevision();
    }

    private static void assertCompacted(TestMember member, long revision) {
        assertThatThrownBy(() -> read(member, revision)).hasMessageContaining("has been compacted");
    }

    private static TxnRequest.Builder ifMod(Compare.CompareResult relation, long revision) {
        return TxnRequest.newBuilder()
                .addCompare(
                        Compare.newBuilder()
                                .setKey(KEY)
                                .setTarget(Compare.CompareTarget.MOD)
                                .setResult(relation)
                                .setModRevision(revision));
    }

    /** Asks the member in each way that takes a revision. */
    private static void assertLost(TestMember member, long revision) throws Exception {
        var kv = KVGrpc.newBlockingStub(member.channel());
        var write = RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY));
        var unchanged = ifMod(Compare.CompareResult.LESS, revision + 1);
        var changed = ifMod(Compare.CompareResult.GREATER, revision);
        var since = RangeRequest.newBuilder().setKey(KEY).setMinModRevision(revision + 1);
        long current = member.replica().store().revision();

        assertThat(kv.txn(unchanged.build()).getSucceeded()).isFalse();
        assertThat(kv.txn(unchanged.addSuccess(write).build()).getSucceeded()).isFalse();
        for (ThrowingCallable call :
                List.<ThrowingCallable>of(
                        () -> read(member, revision),
                        () -> kv.txn(changed.build()),
                        () -> kv.txn(changed.addFailure(write).build()),
                        () -> kv.range(since.build()),
                        () -> kv.range(since.setSerializable(true).build()),
                        () ->
                                kv.compact(
                                        CompactionRequest.newBuilder()
                                                .setRevision(revision)
                                                .setPhysical(true)
                                                .build()),
                        () ->
                                MaintenanceGrpc.newBlockingStub(member.channel())
                                        .hashKV(
                                                HashKVRequest.newBuilder()
                                                        .setRevision(revision)
                                                        .build()))) {
            assertThatThrownBy(call)
                    .hasMessageContaining(
                            revision > current ? "future revision" : "has been compacted");
        }
        assertThat(awaitCancellation(member, revision + 1)).isPositive();
        assertThat(member.replica().store().revision()).isEqualTo(current);
    }

    /** Returns the compact revision with which a watch ends. */
    private static long awaitCancellation(TestMember member, long from) throws Exception {
        CompletableFuture<Long> compacted = new CompletableFuture<>();
        StreamObserver<WatchRequest> requests =
                WatchGrpc.newStub(member.channel())
                        .watch(
                                new StreamObserver<>() {
                                    @Override
                                    public void onNext(WatchResponse response) {
                                        if (response.getCanceled()) {
                                            compacted.complete(response.getCompactRevision());
                                        }
                                    }

                                    @Override
                                    public void onError(Throwable error) {
                                        compacted.completeExceptionally(error);
                                    }

                                    @Override
                                    public void onCompleted() {}
                                });
        requests.onNext(
                WatchRequest.newBuilder()
                        .setCreateRequest(
                                WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(from))
                        .build());
        long revision = compacted.get(1, TimeUnit.MINUTES);
        requests.onError(new IllegalStateException("the test is done with this watch"));
        return revision;
    }

    private static Histories histories(TestMember member) {
        Await.until("a history", () -> member.replica().store().histories().current() != null);
        return member.replica().store().histories();
    }

    private Path save(TestMember member, String format) throws Exception {
        Path file = Files.createTempFile(folder, "backup", ".db");
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("jangada-backup-format", Metadata.ASCII_STRING_MARSHALLER), format);
        try (OutputStream out = Files.newOutputStream(file)) {
            var responses =
                    MaintenanceGrpc.newBlockingStub(member.channel())
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                            .snapshot(SnapshotRequest.getDefaultInstance());
            while (responses.hasNext()) {
                responses.next().getBlob().writeTo(out);
            }
        }
        return file;
    }

    private CommandResult restore(Path backup, String name, String... flags) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "snapshot",
                                "restore",
                                "" + backup,
                                "--data-dir=" + folder.resolve(name)));
        arguments.addAll(List.of(flags));
        return TestCommands.run(arguments.toArray(String[]::new));
    }

    private TestMember startRestored(Path backup, String name, String... flags) throws Exception {
        assertThat(restore(backup, name, flags).err()).isEmpty();
        return TestMember.start(folder.resolve(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "jangada"})
    void eachRestoreJumpsAboveTheOneBefore(String format) throws Exception {
        Path backup;
        Histories original;
        try (TestMember member = TestMember.start(folder.resolve("a"))) {
            original = histories(member);
            put(member);
            backup = save(member, format);
            assertThat(put(member)).isEqualTo(3);
        }
        Path unwritten;
        Path written;
        long seen;
        Histories first;
        try (TestMember member = startRestored(backup, "first")) {
            unwritten = save(member, format);
            seen = put(member);
            written = save(member, format);
            first = histories(member);
            assertThat(seen).isLessThan(TEN_TO_THE_14);
            assertLost(member, 3);
            assertThat(read(member, 2)).isEqualTo(2);
            assertThat(first.relationTo(original)).isEqualTo(Histories.Relation.DESCENDANT);
        }
        try (TestMember member = startRestored(backup, "second")) {
            assertThat(put(member)).isGreaterThan(seen);
            assertCompacted(member, seen);
            assertThat(histories(member).relationTo(first)).isEqualTo(Histories.Relation.SIBLING);
        }
        try (TestMember member = startRestored(unwritten, "unwritten")) {
            assertThat(read(member, seen - 1)).isEqualTo(2);
            assertCompacted(member, seen);
        }
        try (TestMember member = startRestored(written, "written")) {
            assertThat(List.of(read(member, 2), read(member, seen))).containsExactly(2L, seen);
            assertCompacted(member, 3);
            assertThat(histories(member).all())
                    .extracting(History::cause)
                    .containsExactly(Cause.FOUNDED, Cause.RESTORED, Cause.RESTORED);
        }
    }

    /** A cluster that is held at version 4 forks as release 0.8.0 does. */
    @ParameterizedTest
    @ValueSource(strings = {"etcd", "jangada"})
    void liftedClusterComesDownAndMisleadsNoClient(String format) throws Exception {
        String hold = "--max-cluster-version=4";
        Path data = folder.resolve("a");
        Path older;
        Path backup;
        long lifted;
        try (TestMember member = TestMember.start(data, hold)) {
            put(member);
            older = save(member, format);
        }
        try (TestMember member = TestMember.start(data, hold, "--force-new-cluster")) {
            assertLost(member, 3);
            lifted = put(member);
            assertThat(lifted).isGreaterThan(TEN_TO_THE_14);
            backup = save(member, format);
        }
        try (TestMember member = startRestored(older, "older")) {
            assertLost(member, lifted);
        }
        try (TestMember member = startRestored(backup, "lowered", "--lower-revisions")) {
            assertLost(member, 3);
            assertLost(member, lifted);
            assertThat(read(member, 0)).isLessThan(put(member));
            backup = save(member, format);
        }
        try (TestMember member = startRestored(backup, "again")) {
            assertThat(put(member)).isLessThan(TEN_TO_THE_14);
        }
        assertThat(restore(backup, "held", "--lower-revisions", hold).err())
                .contains("--lower-revisions needs the jump of cluster version 5");
    }

    @Test
    void forkWaitsForTheVersionThatKeepsItShort() throws Exception {
        Path data = folder.resolve("a");
        try (TestMember member = TestMember.start(data, "--max-cluster-version=4")) {
            put(member);
        }
        try (TestMember member = TestMember.start(data, "--force-new-cluster")) {
            assertThat(put(member)).isBetween(TEN_TO_THE_14 / 10, TEN_TO_THE_14);
        }
    }

    @Test
    void flagsReplaceTheJump() throws Exception {
        Path backup;
        try (TestMember member = TestMember.start(folder.resolve("a"))) {
            histories(member);
            put(member);
            backup = save(member, "etcd");
        }
        try (TestMember member = startRestored(backup, "kept", "--keep-revisions")) {
            assertThat(put(member)).isEqualTo(3);
            assertThat(histories(member).all()).hasSize(2);
        }
        try (TestMember member =
                startRestored(backup, "bumped", "--bump-revision=100", "--mark-compacted")) {
            assertLost(member, 3);
            assertThat(put(member)).isEqualTo(103);
            assertCompacted(member, 2);
        }
        assertThat(
                        restore(
                                        backup,
                                        "both",
                                        "--bump-revision=1",
                                        "--mark-compacted",
                                        "--keep-revisions")
                                .err())
                .contains("give either --bump-revision or --keep-revisions");
    }

    /** Its peers could have elected another leader, and given that revision to another write. */
    @Test
    void writeThatAForcedLeaderCannotConfirmGetsANewRevision() throws Exception {
        List<Integer> ports = FreePorts.free(3);
        int leader;
        String patient = "--election-timeout=1000";
        try (TestMember a = TestMember.launch(folder, ports, 0, patient);
                TestMember b = TestMember.launch(folder, ports, 1, patient);
                TestMember c = TestMember.launch(folder, ports, 2, patient)) {
            List<TestMember> members = List.of(a, b, c);
            members.forEach(TestMember::awaitReady);
            TestMember leading =
                    members.stream()
                            .filter(each -> each.replica().isLeader())
                            .findAny()
                            .orElseThrow();
            leader = members.indexOf(leading);
            assertThat(put(leading)).isEqualTo(2);
        }
        // As after a power cut, only the log is left.
        Path member = folder.resolve("m" + leader).resolve("member");
        Files.delete(member.resolve("commit"));
        Files.move(member.resolve("store"), folder.resolve("lost"));
        try (TestMember forced = TestMember.launch(folder, ports, leader, "--force-new-cluster")) {
            forced.awaitReady();
            assertCompacted(forced, 2);
            assertThat(read(forced, 0))
                    .isEqualTo(histories(forced).all().getLast().firstRevision() + 1);
        }
    }

    @Test
    void forcingJumpsOnce() throws Exception {
        Path data = folder.resolve("a");
        String hold = "--max-cluster-version=4";
        try (TestMember member = TestMember.start(data, hold)) {
            put(member);
        }
        long forced;
        try (TestMember member = TestMember.start(data, hold, "--force-new-cluster")) {
            forced = put(member);
            assertCompacted(member, 3);
        }
        try (TestMember member = TestMember.start(data, hold, "--force-new-cluster")) {
            assertThat(put(member)).isEqualTo(forced + 1);
        }
        try (TestMember member = TestMember.start(data)) {
            assertThat(put(member)).isEqualTo(forced + 2);
        }
        try (TestMember member =
                TestMember.start(data, "--force-new-cluster", "--keep-revisions")) {
            assertThat(put(member)).isEqualTo(forced + 3);
            assertThat(histories(member).all())
                    .extracting(History::cause)
                    .containsExactly(Cause.FOUNDED, Cause.FORCED, Cause.FORCED);
        }
    }
}
