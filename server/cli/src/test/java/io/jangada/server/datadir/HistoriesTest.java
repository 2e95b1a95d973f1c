package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.cli.TestCommands;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.History.Cause;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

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

/** What clients see after a restore and after {@code --force-new-cluster}. */
@Tag("long")
class HistoriesTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("k");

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
            assertThat(read(member, 2)).isEqualTo(2);
            assertCompacted(member, 3);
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
