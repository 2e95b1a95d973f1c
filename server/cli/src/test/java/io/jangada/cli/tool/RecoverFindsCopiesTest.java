package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.archive.spool.SpoolDirectory;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.recover.Copy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What {@code recover} looks at without being told. Each target here is missing, and so named. */
final class RecoverFindsCopiesTest {
    @TempDir private Path folder;
    private Path data;
    private Path settings;
    private String target;

    @BeforeEach
    void createDirectory() throws IOException {
        data = folder.resolve("data");
        settings = folder.resolve("default");
        target = folder.resolve("target").toString();
        Files.createDirectories(data.resolve("member"));
    }

    private List<Copy> find(Map<String, String> environment) {
        return new CopyFinder(List.of(data), environment, settings)
                .readBackups(new CopyReader(new BackupKeyOption("")), List.of(), false);
    }

    private void assertUnread(List<Copy> found, String name, String cause) {
        assertThat(found)
                .singleElement()
                .satisfies(copy -> {
                    assertThat(copy.name()).isEqualTo(name);
                    assertThat(copy.state()).isEqualTo(Copy.State.UNREAD);
                    assertThat(copy.detail()).contains(cause);
                });
    }

    @Test
    void followsTheMountNoteOfAnOlderMember() throws IOException {
        assertThat(find(Map.of())).isEmpty();
        Files.writeString(data.resolve("member/backup-mount"), target + "\n/\n");
        assertUnread(find(Map.of("ETCD_BACKUP_TO", target + "/")), target, target);
    }

    @Test
    void followsVariablesAndTheConfigurationFileOfThisMemberOnly() throws IOException {
        assertUnread(find(Map.of("ETCD_BACKUP_TO", target)), target, target);
        assertThat(find(Map.of("ETCD_BACKUP_TO", target, "ETCD_DATA_DIR", target))).isEmpty();

        Path file = Files.writeString(folder.resolve("config.yml"), "backup-to: " + target);
        assertUnread(find(Map.of("ETCD_CONFIG_FILE", file.toString())), target, target);
        Files.delete(file);
        assertUnread(
                find(Map.of("ETCD_CONFIG_FILE", file.toString())),
                "the backup of the ETCD_ variables",
                "config.yml");
    }

    @Test
    void followsThePackagesSettings() throws IOException {
        Files.writeString(settings, "#ETCD_BACKUP_TO=/x\nETCD_BACKUP_TO=\"" + target + "\"\n");
        assertThat(find(Map.of())).as("for the package's own directory").isEmpty();
        Files.writeString(settings, Files.readString(settings) + "ETCD_DATA_DIR=" + data + "\n");
        assertUnread(find(Map.of()), target, target);
    }

    @Test
    void reportsASpoolWhoseTargetIsUnknown() throws IOException {
        Files.createDirectories(SpoolDirectory.in(data).path());
        assertUnread(find(Map.of()), "the backup of " + data, "has not recorded");
    }

    @Test
    void asksForTheMembersEndpointBeforeItReadsABucket() throws IOException {
        try (ServerSocket s3 = listen();
                ServerSocket other = listen()) {
            Files.writeString(
                    data.resolve("member/backup-target"), "s3://bucket/a\n\n" + url(s3) + "\n");
            assertUnread(find(Map.of("AWS_ENDPOINT_URL", url(other))), "s3://bucket/a", url(s3));
        }
    }

    @Test
    void namesTheFilesThatARepairOrAnUpgradeHasReplaced() throws Exception {
        CopyReader reader = new CopyReader(new BackupKeyOption(""));
        assertThat(reader.readKept(data)).isEmpty();
        Files.createFile(data.resolve("member/cut-1-0-segment-1"));
        Files.createDirectory(data.resolve("member/cut-rebuild-1"));
        Files.createDirectory(data.resolve("replaced-1"));
        Files.createDirectories(folder.resolve("disk/cut-rebuild-1"));
        Files.createSymbolicLink(data.resolve("store"), folder.resolve("disk"));
        assertThat(reader.readKept(data))
                .allMatch(copy -> copy.state() == Copy.State.DISCARDED)
                .extracting(Copy::name)
                .containsExactly(
                        data + "/member/cut-*", data + "/store/cut-*", data + "/replaced-*");
    }

    @Test
    void noticesAPeerThatStillRuns() throws IOException {
        try (ServerSocket running = listen()) {
            ServerId self = new ServerId(1);
            ServerId other = new ServerId(2);
            List<Copy.Peer> peers =
                    List.of(
                            new Copy.Peer(self, "a", List.of()),
                            new Copy.Peer(other, "b", List.of(url(running))));
            var member = new Copy.Member(self, Members.of(self, other), peers, 1, 1, true);
            Copy survivor = new Copy("a", Copy.Kind.DIRECTORY, Copy.State.SOUND, "", null, member);
            assertUnread(CopyFinder.findRunningPeers(List.of(survivor)), url(running), "stop it");
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    }

    private static String url(ServerSocket socket) {
        return "http://127.0.0.1:" + socket.getLocalPort();
    }
}
