package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.TestCommands;
import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftNodeBuilder;
import io.jangada.node.StreamingStateMachine;
import io.jangada.raft.Bytes;
import io.jangada.server.support.CommandResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** {@code jangada raft} against members of the library. */
@Timeout(180)
@Tag("long")
final class RaftCommandTest {
    private final String a = "127.0.0.1:" + FreePorts.free();
    private final String b = "127.0.0.1:" + FreePorts.free();

    @TempDir private Path root;

    /** Its snapshot is larger than a connection's flow control window. */
    private static final class Ballast implements StreamingStateMachine<Long> {
        @Override
        public Long apply(long index, Bytes command) {
            return index;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            out.write(new byte[5_000_000]);
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            in.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static RaftNodeBuilder<Long> replica() {
        return RaftNode.builder(new Ballast()).requestTimeout(Duration.ofMinutes(1));
    }

    private RaftNodeBuilder<Long> member(long id) {
        return replica().cluster("test").self(id).directory(root.resolve("m" + id));
    }

    /** Returns all that the command prints. A word that starts with @ names a file. */
    private String raft(int exit, String line) {
        CommandResult result =
                TestCommands.run(
                        Stream.of(("raft " + line).split(" ", -1))
                                .map(word ->
                                        word.startsWith("@")
                                                ? root.resolve(word.substring(1)).toString()
                                                : word)
                                .toArray(String[]::new));
        assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
        return (result.out() + result.err()).replaceAll(" +", " ");
    }

    private String atA(int exit, String line) {
        return raft(exit, line + " --endpoint " + a);
    }

    @Test
    void changesMembersAndLeader() throws IOException {
        try (var first = member(1).member(1, a).start();
                var second = member(20).join(a).listen(b).start()) {
            Await.until(() -> first.status().clusterVersion() == 5 && first.status().isReady());
            assertThat(atA(0, "status"))
                    .contains("cluster test\n", "leader 1\n", "state ready\n", "stalledStage -\n");
            assertThat(atA(0, "groups -w json")).startsWith("[{\"group\":\"\",\"member\":\"1\"");
            assertThat(atA(0, "members add 20 127.0.0.1:" + FreePorts.free() + " --learner"))
                    .contains(" learner ");
            assertThat(atA(1, "can-stop")).contains("member 1 must not be stopped: it is the only");
            Await.sparingly(
                    "the learner can be stopped",
                    () ->
                            TestCommands.run(
                                            "raft", "can-stop", "20", "-w", "json", "--endpoint", a)
                                    .out()
                                    .contains("\"canStop\":\"true\""));
            assertThat(atA(0, "members update 20 " + b)).contains("20 " + b + " learner");
            assertThat(atA(0, "members promote 20")).doesNotContain("learner");
            assertThat(atA(0, "members add 20 " + b)).hasLineCount(3);
            assertThat(atA(0, "compare-states")).contains("have the same state", "member 20: ");
            assertThat(atA(1, "readmit 20")).contains("member 20 is not refused by member 1");
            assertThat(atA(1, "members remove 20 --cluster other"))
                    .contains("belongs to cluster \"test\"");
            assertThat(atA(1, "status --group 7")).contains("group 7 is unknown");
            assertThat(atA(1, "drain")).contains("needs a RaftHost");
            Await.sparingly(
                    "the transfer",
                    () ->
                            TestCommands.run("raft", "transfer-leader", "20", "--endpoint", a)
                                    .out()
                                    .equals("leader\n20\n"));
            raft(0, "members remove 1 --endpoint " + b);
            assertThat(raft(0, "members list --endpoint " + b)).contains(b).doesNotContain(a);
            assertThat(second.membership().voters()).containsExactly(20L);
        }
    }

    @Test
    void callerThatCannotReadTheDirectoryNeedsACopyOfTheSecret() throws IOException {
        try (var _ = member(1).member(1, a).start()) {
            Files.move(root.resolve("m1/admin-secret"), root.resolve("copy"));
            assertThat(atA(1, "backup @stolen")).contains("m1/admin-secret", "--secret-file");
            assertThat(root.resolve("stolen")).doesNotExist();
            assertThat(atA(1, "status --secret-file @none")).contains("--secret-file: ", "none");
            assertThat(atA(0, "status --secret-file @copy")).contains("cluster test\n");
        }
    }

    @Test
    void readmitsWipedMember() throws IOException {
        try (var first = member(1).member(1, a).start()) {
            Await.until(() -> first.status().clusterVersion() == 5 && first.status().isReady());
            try (var second = member(2).join(a).listen(b).start()) {
                atA(0, "members add 2 " + b + " --learner");
                second.propose(Bytes.utf8("before")).join().orElseThrow();
            }
            try (var _ = wipedMember()) {
                Await.until(() -> first.status().refusedMembers().contains(2L));
            }

            assertThat(atA(0, "readmit 2")).contains("2 " + b);

            try (var second = wipedMember()) {
                assertThat(second.propose(Bytes.utf8("after")).join().orElseThrow()).isPositive();
                Await.until(() -> first.status().refusedMembers().isEmpty());
            }
        }
    }

    private RaftNode<Long> wipedMember() throws IOException {
        return member(2).directory(root.resolve("wiped")).join(a).listen(b).start();
    }

    @Test
    void backsUpOverTlsAndVerifies() throws IOException {
        TestCommands.run(
                "certificates",
                root.toString(),
                "--member",
                "127.0.0.1",
                "--client",
                "ops",
                "--client",
                "app");
        String ops = " --cacert @ca.crt --cert @ops.crt --key @ops.key";
        try (var _ =
                member(1)
                        .member(1, a)
                        .administrators("ops")
                        .tls(
                                root.resolve("ca.crt"),
                                root.resolve("127.0.0.1.crt"),
                                root.resolve("127.0.0.1.key"))
                        .start()) {
            assertThat(atA(0, "backup @backup" + ops))
                    .contains("stateBytes 5000000", "linearizable true")
                    .doesNotContain("TLS for");
            assertThat(atA(0, "backup @backup --local" + ops)).contains("linearizable false");
            assertThat(atA(1, "backup @backup" + ops.replace("ops", "app")))
                    .contains("the builder's administrators");
            assertThat(atA(1, "status")).contains("TLS");
            assertThat(raft(2, "verify @m1")).contains("stop the member first");
        }
        assertThat(root).isDirectoryNotContaining("glob:**.part");
        assertThat(raft(0, "verify @m1")).contains("voters [1]");
        assertThat(raft(0, "verify @backup -w json")).contains("\"sound\":\"true\"");
        Files.writeString(root.resolve("backup"), "x", StandardOpenOption.APPEND);
        assertThat(raft(1, "verify @backup")).contains("DAMAGED");
    }

    private RaftHost<Long> host(String name, String address) throws IOException {
        return RaftHost.builder(_ -> replica())
                .cluster("test")
                .directory(root.resolve(name))
                .address(address)
                .start();
    }

    @Test
    void operatesAHostAsAWhole() throws IOException {
        try (var first = host("a", a)) {
            try (var second = host("b", b)) {
                assertThat(atA(1, "refill " + b)).contains("has no group and may not know");
                assertThat(atA(1, "backup-host @backups")).contains("nothing was saved");
                atA(0, "create --group 7 " + a);
                assertThat(atA(0, "evacuate " + a + " " + b)).isEqualTo("[1/1] group 7: ok\n");
                assertThat(atA(0, "evacuate " + a + " " + b)).startsWith("No group has a replica");
                raft(0, "add-replica --group 7 " + a + " --endpoint " + b);
                Await.until(() -> first.status().isHealthy() && second.status().isHealthy());
                assertThat(atA(0, "host-status")).contains("healthy true\n", "groups 1\n");
                assertThat(atA(0, "refill " + b + " -w json")).contains("\"result\":\"ok\"");
                assertThat(atA(0, "cancel-moves " + b)).isEqualTo("[1/1] group 7: ok\n");
                assertThat(atA(1, "force --group 7 --yes")).contains("has a working majority");
                assertThat(atA(1, "remove-replica --group 7")).contains("as a member");
                assertThat(atA(0, "backup-host @backups")).isEqualTo("[1/1] group 7: ok\n");
                assertThat(root.resolve("backups").resolve(a.replace(':', '_') + ".groups"))
                        .hasContent("7 saved\nend");
                atA(0, "drain --end");
            }
            Await.until(() -> !first.status().leaderlessGroups().isEmpty());
            assertThat(atA(1, "host-status --ready"))
                    .contains("7 leaderless it has no leader", b + " is down");
            assertThat(atA(1, "remove-replica --group 7")).contains("can be lost", "--yes");
            first.group(7).close();
            assertThat(atA(1, "force --group 7"))
                    .contains("only member of group 7", "repeat the command with --yes");
            atA(0, "force --group 7 --yes");
            assertThat(atA(0, "force --group 7 --yes")).contains("already the only voter");
            atA(0, "reopen --group 7");

            assertThat(atA(1, "delete --group 7"))
                    .contains("deletes group 7", "has applied it up to", "--yes");
            assertThat(first.groups()).containsOnly(7L);
            assertThat(atA(0, "delete --group 7 --yes")).contains("Group 7 is deleted");
            String spare = "127.0.0.1:" + FreePorts.free();
            Files.writeString(root.resolve("backups/other.groups"), "8 failed\nend\n");
            assertThat(atA(1, "restore-host @backups")).contains("lacks 1 of 2 groups: group 8");
            assertThat(atA(0, "restore-host @backups --skip-groups 8 --address " + b + "=" + spare))
                    .isEqualTo("[1/1] group 7: ok\n");
            assertThat(first.groups()).containsOnly(7L);
        }
    }

    @Test
    void allowsToStopAHostWhoseGroupsKeepTheirQuorum() throws IOException {
        String c = "127.0.0.1:" + FreePorts.free();
        try (var first = host("a", a);
                var _ = host("b", b)) {
            try (var _ = host("c", c)) {
                first.createGroup(7, List.of(a, b, c)).join();
                Await.sparingly(
                        "the host can be stopped",
                        () -> TestCommands.run("raft", "can-stop", "--endpoint", a).exit() == 0);
            }
            assertThat(atA(1, "can-stop")).contains("group 7: ", " does not respond");
        }
    }

    @Test
    void administersHosts() throws IOException {
        try (var first = host("a", a);
                var second = host("b", b)) {
            first.createGroup(7, List.of(a)).join();
            first.createGroup(8, List.of(a)).join();
            assertThat(atA(0, "groups")).contains("\n7 1 1 ", "\n8 1 1 ");
            assertThat(atA(1, "status")).contains("name a group");
            assertThat(atA(0, "compare-states --group 7")).contains("have the same state");
            assertThat(atA(1, "can-stop")).contains("group 7: member 1 must not", "group 8: ");
            assertThat(raft(0, "can-stop --endpoint " + b)).contains("this host can be stopped");
            assertThat(atA(0, "backup @backup --group 7")).contains("cluster test.7");
            assertThat(atA(0, "verify --group 7")).contains("voters [1]\n");
            assertThat(atA(1, "members add 2 " + b + " --group 8")).contains("add-replica");
            atA(0, "move --group 7 " + a + " " + b);
            atA(0, "add-replica --group 8 " + b);
            atA(0, "drain");
            assertThat(first.groups()).containsExactly(8L);
            assertThat(second.groups()).containsExactly(7L, 8L);
            Await.until(() -> second.group(8).status().isLeader());
        }
        assertThat(raft(0, "verify --group 7 @b")).contains("test.7");
        assertThat(raft(2, "verify --group 7 @a")).contains("no usable replica");
        assertThat(raft(2, "verify --group 7 @backup")).contains("backup");
        assertThat(raft(2, "verify --group -1 @b")).contains("at least 0");
    }

    @Test
    void explainsUsageErrors() {
        assertThat(raft(0, "members add --help")).contains("--learner", "--endpoint");
        assertThat(raft(1, "members")).contains("subcommand");
        assertThat(raft(1, "status")).contains("--endpoint is required");
        assertThat(raft(1, "status --endpoint nonsense")).contains("must be one HOST:PORT");
        assertThat(atA(1, "status --cacert @ca.crt")).contains("TLS needs all of");
        assertThat(atA(1, "status")).contains(a, "refused");
        assertThat(raft(2, "verify @missing")).contains("does not exist");
        assertThat(raft(2, "verify one two")).contains("two");
    }
}
