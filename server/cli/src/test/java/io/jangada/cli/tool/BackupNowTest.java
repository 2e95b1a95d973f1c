package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.BackupNowRequest;
import io.jangada.api.jangadapb.BackupNowResponse;
import io.jangada.cli.TestCommands;
import io.jangada.client.Client;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The call behind {@code backup now}, and what the tools then show. */
final class BackupNowTest {
    @TempDir private Path folder;

    private static BackupNowResponse backUp(TestMember member) {
        return AdminGrpc.newBlockingStub(member.channel())
                .backupNow(BackupNowRequest.getDefaultInstance());
    }

    @Test
    void toolsSeeEveryAcknowledgedWriteWithItsHistoryAndAge() throws Exception {
        String target = folder.resolve("target").toString();
        try (TestMember member = TestMember.start(folder.resolve("data"), "--backup-to=" + target);
                Client client = member.client().build()) {
            Await.until(() -> member.replica().store().histories().current() != null);
            backUp(member);
            client.put("key", "value");
            BackupNowResponse saved = backUp(member);

            assertThat(saved.getRevision()).isEqualTo(2);
            assertThat(TestCommands.run("backup", "list", "--from", saved.getTimeline()).out())
                    .containsPattern("history \\p{XDigit}{16}, no parent, founded at 2")
                    .contains("to revision 2 ");
        }
        assertThat(TestCommands.run("backup", "verify", "--from", target, "--max-age=1h").exit())
                .isZero();
        CommandResult old = TestCommands.run("backup", "verify", "--from", target, "--max-age=1ns");
        assertThat(old.out()).contains("beyond --max-age 1ns");
        assertThat(old.exit()).isOne();
    }

    @Test
    void listNamesTheTimelineFromWhichACloneBranches() throws Exception {
        Path original = folder.resolve("original");
        Path clone = folder.resolve("clone");
        String target = folder.resolve("target").toString();
        putAndBackUp(original, target, "common");
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, clone.resolve(original.relativize(file)));
            }
        }
        putAndBackUp(original, target, "of the original");
        assertThat(TestCommands.run("backup", "list", "--from", target).out())
                .doesNotContain("branches off");
        putAndBackUp(clone, target, "of the clone");

        assertThat(TestCommands.run("backup", "list", "--from", target).out())
                .containsOnlyOnce("branches off");
    }

    @Test
    void takesTheOnlyTimelineThatHasTheMoment() throws Exception {
        String target = folder.resolve("target").toString();
        putAndBackUp(folder.resolve("former"), target, "first");
        putAndBackUp(folder.resolve("current"), target, "first");
        Instant time = Instant.now();
        putAndBackUp(folder.resolve("current"), target, "second");
        String file = folder.resolve("file").toString();

        assertThat(
                        TestCommands.run(
                                        "backup",
                                        "export",
                                        file,
                                        "--from",
                                        target,
                                        "--to-time=" + time)
                                .out())
                .contains("up to revision 2 ");
        assertThat(
                        TestCommands.run(
                                        "backup",
                                        "export",
                                        file + 3,
                                        "--from",
                                        target,
                                        "--to-revision=3")
                                .out())
                .contains("up to revision 3 ");
        for (String moment : List.of("--to-revision=2", "--to-time=2020-01-31T12:00:00Z")) {
            assertThat(
                            TestCommands.run("backup", "export", file + 2, "--from", target, moment)
                                    .err())
                    .contains("holds 2 timelines; choose one");
        }
    }

    private static void putAndBackUp(Path data, String target, String value) throws Exception {
        String state = "--initial-cluster-state=" + (Files.exists(data) ? "existing" : "new");
        try (TestMember member = TestMember.start(data, "--backup-to=" + target, state);
                Client client = member.client().build()) {
            Await.until(() -> member.replica().store().histories().current() != null);
            client.put("key", value);
            backUp(member);
        }
    }

    @Test
    void failsWithTheErrorOfTheTarget() throws Exception {
        Path file = Files.createFile(folder.resolve("file"));
        try (TestMember member = TestMember.start(folder.resolve("data"), "--backup-to=" + file)) {
            assertThatThrownBy(() -> backUp(member))
                    .hasMessageContainingAll("FAILED_PRECONDITION", file.toString());
        }
    }

    @Test
    void needsATargetAndRoot() throws Exception {
        try (TestMember member = TestMember.start(folder.resolve("data"))) {
            TestMember.assertRejected(
                    () -> backUp(member),
                    Status.Code.FAILED_PRECONDITION,
                    "jangada: cannot back up: this member has no --backup-to");
            member.enableAuth();
            assertThatThrownBy(() -> backUp(member)).hasMessageContaining("user name is empty");
        }
    }
}
