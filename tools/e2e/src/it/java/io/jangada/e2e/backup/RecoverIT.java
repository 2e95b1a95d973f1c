package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code recover} and {@code diff} through the launcher. {@code RunbooksIT} has the lost quorum.
 */
@Tag("long")
final class RecoverIT {
    private final EndToEndCluster member = EndToEndCluster.single();
    private final Client client = member.client();

    @TempDir private Path folder;

    @BeforeEach
    void start() throws IOException {
        member.startAll();
    }

    @AfterEach
    void stop() throws IOException {
        member.shutDown();
    }

    @Test
    void forcesAStoppedMemberAnyNumberOfTimesButNeverARunningOne() throws IOException {
        long seen = put("k", "1");
        assertThat(run(1, endpoints(), "recover", "--use", data(), "--yes"))
                .contains(
                        "running, with a leader",
                        "in use by a running member",
                        "Nothing was changed.");

        member.kill(0);
        run(0, "recover", "--use", data(), "--yes");
        assertThat(run(1, "recover", data(), "--yes"))
                .contains("already forced", "Start the member with");
        restart();
        long jumped = put("k", "2");
        assertThat(jumped).isGreaterThan(seen + 1_000_000_000);
        long history = client.versionedStatus(member.endpoint(0)).historyId();

        member.kill(0);
        assertThat(run(0, "recover", "--use", data(), "--yes", "--keep-revisions"))
                .contains("%016x, forced from a survivor".formatted(history));
        restart();
        assertThat(put("k", "3")).isEqualTo(jumped + 1);
        assertThat(client.versionedStatus(member.endpoint(0)).historyId()).isNotIn(0L, history);
        assertThat(run(1, endpoints(), "diff", kept().getFirst().toString(), "now"))
                .contains("~ \"k\": \"1\" -> \"3\"");
    }

    @Test
    void takesAMemberThatHangsForOneThatRuns() throws IOException {
        put("k", "1");
        member.kill(0);
        String hangs;
        try (ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            hangs = "--endpoints=127.0.0.1:" + socket.getLocalPort();
            assertThat(run(1, hangs, "--command-timeout=1s", "recover", "--use", data(), "--yes"))
                    .contains("may have a leader", "Nothing was changed.");
        }
        assertThat(run(0, hangs, "--command-timeout=1s", "recover", "--use", data(), "--yes"))
                .contains("does not respond", "Kept a copy");
    }

    @Test
    void takesNoMembersForARestoreFromAForcedDirectory() throws IOException {
        put("k", "1");
        String backup = folder.resolve("backup.db").toString();
        assertThat(JangadaCommand.runClient(endpoints(), "snapshot", "save", backup).status())
                .isZero();
        member.kill(0);
        run(0, "recover", "--use", data(), "--yes");
        String refusal = "give every host the same --initial-cluster";

        assertThat(run(2, "recover", "--use", backup, data(), "--yes")).contains(refusal);
        restart();
        member.kill(0);
        assertThat(run(2, "recover", "--use", backup, data(), "--yes")).contains(refusal);
        assertThat(run(2, "recover", "--use", kept().getFirst().toString(), "--yes"))
                .contains("to go back to it, move " + data() + " away");
        assertThat(kept()).hasSize(1);
    }

    @Test
    void restoresABackupThatIsNewerThanARolledBackDirectory() throws IOException {
        put("k", "old");
        member.kill(0);
        Path earlier = folder.resolve("earlier");
        assertThat(
                        TestProcess.run(folder, List.of("cp", "-a", data(), earlier.toString()))
                                .status())
                .isZero();
        restart();
        long saved = put("k", "new");
        String backup = folder.resolve("a backup.db").toString();
        assertThat(JangadaCommand.runClient(endpoints(), "snapshot", "save", backup).status())
                .isZero();
        member.kill(0);
        assertThat(TestProcess.run(folder, List.of("rm", "-r", data())).status()).isZero();
        assertThat(
                        TestProcess.run(folder, List.of("cp", "-a", earlier.toString(), data()))
                                .status())
                .isZero();

        assertThat(run(0, "recover", data(), backup, "--yes"))
                .contains("Advice: restore " + backup);

        restart();
        assertThat(client.get(Operation.Get.of(Range.key("k"))).kvs().getFirst().text())
                .isEqualTo("new");
        assertThat(put("k", "later")).isGreaterThan(saved + 1_000_000_000);
        assertThat(run(0, "diff", kept().getFirst().toString(), earlier.toString()))
                .contains("0 deleted, 1 unchanged.");
    }

    @Test
    void repairsASoleMemberThatHasLostItsVote() throws IOException {
        long seen = put("k", "1");
        member.kill(0);
        Files.delete(member.data(0).resolve("member/vote"));

        assertThat(run(0, "recover", data(), "--yes"))
                .contains("Advice: repair " + data())
                .doesNotContain("only with --force-new-cluster");
        assertThat(run(1, "recover", data(), "--yes"))
                .contains("Advice: finish", "Start the member");

        restart();
        assertThat(client.get(Operation.Get.of(Range.key("k"))).kvs().getFirst().text())
                .isEqualTo("1");
        assertThat(put("k", "2")).isGreaterThan(seen + 1_000_000_000);
        assertThat(diff(2, Long.toString(seen + 1), "now")).contains("another history");
    }

    @Test
    void restoresOneClusterOnAllHostsAndRepeatsOnlyItsSteps() {
        put("k", "1");
        String backup = folder.resolve("backup.db").toString();
        assertThat(JangadaCommand.runClient(endpoints(), "snapshot", "save", backup).status())
                .isZero();
        member.kill(0);
        String members =
                "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3";
        assertThat(run(2, "recover", backup, "--yes"))
                .contains("--data-dir")
                .doesNotContain("Helm");

        String second = folder.resolve("b").toString();
        String first =
                run(
                        0,
                        "recover",
                        "--use",
                        backup,
                        "--data-dir",
                        data(),
                        "--name=a",
                        members,
                        "--yes");
        String command =
                first.lines().filter(line -> line.contains("--name=c")).findAny().orElseThrow();
        assertThat(run(0, "recover", backup, "--data-dir", second, "--name=b", members, "--yes"))
                .contains(command);
        assertThat(run(1, "recover", data(), second, backup, "--yes"))
                .contains("Advice: finish", "Nothing was changed.", command);
    }

    @Test
    void restoresABackupThatHasLaterUsersAtTheSameRevision() {
        put("k", "1");
        member.kill(0);
        String earlier = folder.resolve("earlier").toString();
        assertThat(TestProcess.run(folder, List.of("cp", "-a", data(), earlier)).status()).isZero();
        restart();
        assertThat(JangadaCommand.runClient(endpoints(), "role", "add", "reader").status())
                .isZero();
        String backup = folder.resolve("backup.db").toString();
        assertThat(JangadaCommand.runClient(endpoints(), "snapshot", "save", backup).status())
                .isZero();

        assertThat(run(1, "recover", earlier, backup)).contains("Advice: restore");
    }

    @Test
    void diffComparesRevisionsAndExitsLikeDiff() {
        put("gone", "x");
        put("same", "x");
        String before = Long.toString(put("changed", "1"));
        client.delete("gone");
        put("changed", "\u001b[2J");
        long last = put("new\n", "y");

        assertThat(diff(1, before, "now").lines().skip(2))
                .containsExactly(
                        "~ \"changed\": \"1\" -> \"\\x1b[2J\"",
                        "- \"gone\": \"x\"",
                        "+ \"new\\n\": \"y\"",
                        "1 created, 1 updated, 1 deleted, 1 unchanged.");
        assertThat(diff(1, before, member.endpoint(0), "d", "h", "-w", "json").lines().skip(1))
                .containsExactly(
                        "{\"type\":\"delete\",\"key\":\"Z29uZQ==\",\"prev_value\":\"eA==\"}",
                        "{\"type\":\"result\",\"create\":0,\"update\":0,\"delete\":1,\"unchanged\":0}");
        diff(0, before, "now", "--prefix", "s");

        assertThat(diff(2, before, Long.toString(last + 1))).contains("in the future");
        assertThat(diff(2, before, "now", "h", "d")).contains("is not after the key");
        assertThat(diff(2, before, "now", "--unknown")).contains("unknown flag");
        client.compact(last, true);
        assertThat(diff(2, before, "now")).contains("has been compacted");
    }

    private long put(String key, String value) {
        return client.put(key, value).header().revision();
    }

    private void restart() {
        member.start(0);
        member.awaitServing(0);
    }

    private String data() {
        return member.data(0).toString();
    }

    private String endpoints() {
        return "--endpoints=" + member.endpoint(0);
    }

    private List<Path> kept() throws IOException {
        try (Stream<Path> entries = Files.list(member.data(0))) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).startsWith("kept-"))
                    .sorted()
                    .toList();
        }
    }

    private String diff(int status, String... arguments) {
        return requireStatus(
                status,
                JangadaCommand.runClient(
                        Stream.concat(Stream.of(endpoints(), "diff"), Stream.of(arguments))
                                .toArray(String[]::new)));
    }

    private String run(int status, String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                JangadaCommand.launcher().toString(),
                                "--dial-timeout=1m",
                                "--command-timeout=1m"));
        command.addAll(List.of(arguments));
        return requireStatus(status, TestProcess.run(folder, command));
    }

    private static String requireStatus(int status, ExitResult result) {
        assertThat(result.status()).as(result.out()).isEqualTo(status);
        return result.out();
    }
}
