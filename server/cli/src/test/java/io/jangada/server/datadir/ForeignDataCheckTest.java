package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.cli.TestCommands;
import io.jangada.node.LocalNetwork;
import io.jangada.node.Node;
import io.jangada.node.StateMachine;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.config.Flags;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.support.CommandResult;
import io.jangada.testing.backup.EtcdFileBuilder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The server, {@code verify} and {@code repair} on directories that belong to other programs. */
final class ForeignDataCheckTest {
    private static final String WAL = "0000000000000000-0000000000000000.wal";
    private static final String SNAP = "0000000000000001-0000000000000001.snap";

    @TempDir private Path folder;

    private Path data() {
        return folder.resolve("data");
    }

    /** Writes the first bytes of a bbolt database, which only a file named db needs. */
    private static void createEtcdFile(Path file) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        ByteBuffer head = ByteBuffer.allocate(512).order(ByteOrder.nativeOrder());
        Files.write(file, head.putInt(16, 0xED0CDAED).array());
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                contents.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return contents;
    }

    /** With {@code --peer-auto-tls}, reading the flags already writes into the data directory. */
    private static ServerConfig config(Path dataDir, String... flags) throws StartupException {
        List<String> arguments = new ArrayList<>(List.of(flags));
        arguments.add("--data-dir=" + dataDir);
        arguments.add("--listen-peer-urls=https://127.0.0.1:0");
        arguments.add("--peer-auto-tls");
        return ConfigLoader.load(Flags.read(arguments, Map.of()));
    }

    private static void assertToolsRefuse(Path directory, String... texts) {
        String name = directory.toString();
        for (CommandResult result :
                List.of(
                        TestCommands.run("verify", name),
                        TestCommands.run("repair", "--yes", name))) {
            assertThat(result.exit()).isEqualTo(2);
            assertThat(result.out()).isEmpty();
            assertThat(result.err()).contains(texts).doesNotContain("DAMAGED").hasLineCount(1);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member/wal/" + WAL,
                "member/wal.tmp/" + WAL,
                "member/snap/db",
                "member/snap/" + SNAP,
                "member/" + WAL,
                "wal/" + WAL,
                "snap/db",
                "db",
                WAL
            })
    void refusesEtcdDataDirectoryAndLeavesItUntouched(String file) throws IOException {
        createEtcdFile(data().resolve(file));
        Map<Path, String> before = contents();

        assertThatThrownBy(() -> config(data()))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith(
                        "--data-dir " + data() + " holds the data of another server, etcd (")
                .hasMessageContaining(
                        "`jangada snapshot restore etcd-snapshot.db --data-dir "
                                + data()
                                + ".jangada ");
        assertToolsRefuse(data(), "the data of another server, etcd", "snapshot restore");
        assertThat(contents()).isEqualTo(before);
    }

    /** The first member's --initial-cluster lacks those that were added later, as with kubeadm. */
    @Test
    void adviceForClusterListsTheMembersThatEtcdRecorded() throws IOException {
        EtcdFileBuilder database = new EtcdFileBuilder();
        for (String name : List.of("a", "b")) {
            String json = "{\"name\":\"%s\",\"peerURLs\":[\"https://%s:1\"]}".formatted(name, name);
            database.record("members", name, json.getBytes(StandardCharsets.UTF_8));
        }
        database.write(Files.createDirectories(data().resolve("member/snap")).resolve("db"));

        assertThatThrownBy(() ->
                        config(
                                data(),
                                "--name=a",
                                "--initial-advertise-peer-urls=https://127.0.0.1:1",
                                "--initial-cluster=a=https://127.0.0.1:1",
                                "--initial-cluster-token=t",
                                "--advertise-client-urls=http://127.0.0.1:2"))
                .hasMessageContaining(
                        "`etcdctl --endpoints http://127.0.0.1:2 snapshot save etcd-snapshot.db`")
                .hasMessageContaining(
                        "`jangada snapshot restore etcd-snapshot.db --data-dir %s.jangada --name a"
                                + " --initial-cluster a=https://a:1,b=https://b:1"
                                + " --initial-advertise-peer-urls https://a:1"
                                + " --initial-cluster-token t`",
                        data());
    }

    @Test
    void refusesANewDefaultDirectoryBesideAMember() throws Exception {
        Path own = folder.resolve("b.jangada");
        Path other = folder.resolve("a.jangada");
        Flags alone = Flags.read(List.of("--name=b"), Map.of());
        Flags listed = Flags.read(List.of("--name=b", "--initial-cluster=b=http://b:1"), Map.of());
        ForeignDataCheck.refuseOtherDefault(alone, own, folder);

        TestHosts.open(config(other)).close();
        ForeignDataCheck.refuseOtherDefault(listed, own, folder);
        assertThatThrownBy(() -> ForeignDataCheck.refuseOtherDefault(alone, own, folder))
                .hasMessageContaining(other + " holds the data of a member");
        assertThatThrownBy(() -> ForeignDataCheck.refuseOtherDefault(listed, own, other))
                .hasMessageContaining(other + " holds the data of a member");

        createEtcdFile(folder.resolve("b.etcd/member/snap/db"));
        assertThatThrownBy(() -> ForeignDataCheck.refuseOtherDefault(listed, own, folder))
                .hasMessageContaining("b.etcd holds the data of a member");
    }

    @Test
    void acceptsUnrelatedFilesAndEmptyWalDir() throws Exception {
        Files.createDirectories(data().resolve("wal"));
        Files.createDirectories(data().resolve("lost+found"));
        Files.writeString(data().resolve("db"), "not a database of etcd");
        Files.writeString(data().resolve("identity"), "not a journal");
        createEtcdFile(data().resolve("backup.db"));

        assertThat(config(data()).warnings()).noneMatch(line -> line.contains("another server"));
    }

    @Test
    void memberWithItsOwnDataStartsBesideEtcdFiles() throws Exception {
        TestHosts.open(config(data())).close();
        createEtcdFile(data().resolve("member/snap/db"));
        for (String older : List.of("member/snap/db", "member/snap")) {
            Files.setLastModifiedTime(data().resolve(older), FileTime.fromMillis(0));
        }
        assertThat(config(data()).warnings())
                .anyMatch(line ->
                        line.contains("(member/snap)") && line.endsWith("ignores those files"));
        TestHosts.open(config(data())).close();
        assertThat(TestCommands.run("verify", data().toString()).out()).endsWith("  sound\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "member"})
    void refusesJournalOfEmbeddingProgram(String subdirectory) throws IOException {
        ServerId self = new ServerId(1);
        StateMachine<Long> machine = (index, _) -> index;
        Path journal = data().resolve(subdirectory).normalize();
        Node.open(journal, self, Members.of(self), machine, new LocalNetwork()).close();
        Map<Path, String> before = contents();

        String what =
                journal + " holds the write-ahead log of a program that embeds the Jangada library";
        assertThatThrownBy(() -> config(data()))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith(what)
                .hasMessageEndingWith("a --data-dir of its own");
        assertToolsRefuse(data(), what, "start it");
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void pointsFromMemberSubdirectoryToDataDirectory() throws Exception {
        TestHosts.open(config(data())).close();
        Path member = data().resolve("member");
        String advice = "give the data directory itself, " + data();

        assertThatThrownBy(() -> config(member)).hasMessageEndingWith(advice);
        assertToolsRefuse(member, advice);
    }

    @Test
    void serverDirectoryWithoutClusterFileIsStillVerified() throws Exception {
        TestHosts.open(config(data())).close();
        Files.delete(data().resolve("member/cluster"));
        assertThat(TestCommands.run("verify", data().toString()).out()).endsWith("  sound\n");

        Files.delete(data().resolve("member/identity"));
        CommandResult damaged = TestCommands.run("verify", data().toString());
        assertThat(damaged.exit()).isOne();
        assertThat(damaged.out()).endsWith("  damaged\n");
    }

    @Test
    void toolsNameFilesAndDirectoriesWithoutMemberData() throws IOException {
        Files.createDirectories(data().resolve("member"));
        assertToolsRefuse(data(), "is not a data directory", "--data-dir");
        assertToolsRefuse(Files.createFile(folder.resolve("backup.db")), "snapshot status");
    }
}
