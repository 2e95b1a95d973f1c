package io.jangada.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.backup.BackupFile;
import io.jangada.backup.bbolt.BboltReader;
import io.jangada.cli.TestCommands;
import io.jangada.client.Client;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.SampleData;
import io.jangada.server.support.ServedState;
import io.jangada.server.support.TestMember;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Which format a member's backup has, and that Jangada restores both. */
final class BackupFormatsTest {
    @TempDir private Path folder;

    private Path save(Channel server, @Nullable String format) throws IOException {
        Metadata metadata = new Metadata();
        if (format != null) {
            metadata.put(
                    Metadata.Key.of("jangada-backup-format", Metadata.ASCII_STRING_MARSHALLER),
                    format);
        }
        Path file = Files.createTempFile(folder, "backup", ".db");
        try (OutputStream out = Files.newOutputStream(file)) {
            var responses =
                    MaintenanceGrpc.newBlockingStub(server)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
                            .snapshot(SnapshotRequest.getDefaultInstance());
            while (responses.hasNext()) {
                responses.next().getBlob().writeTo(out);
            }
        }
        return file;
    }

    private String formatOf(TestMember member, @Nullable String requested) throws IOException {
        Path file = save(member.channel(), requested);
        return BboltReader.isBbolt(file)
                ? "etcd"
                : "jangada " + BackupFile.read(file, true, _ -> {}).header().clusterVersion();
    }

    /** Starts the member with a hold, so that only the restore decides its cluster version. */
    private TestMember restore(Path backup, int clusterVersion) throws Exception {
        Path data = folder.resolve("restored");
        CommandResult result =
                TestCommands.run(
                        "snapshot",
                        "restore",
                        "" + backup,
                        "--data-dir=" + data,
                        "--keep-revisions",
                        "--max-cluster-version=" + clusterVersion);
        assertThat(result.err()).isEmpty();
        assertThat(result.exit()).isZero();
        return TestMember.start(data, "--max-cluster-version=4");
    }

    @Test
    void sendsEtcdsFormatUnlessTheCallChooses() throws Exception {
        try (TestMember member = TestMember.start(folder.resolve("a"));
                Client client = member.client().build()) {
            member.awaitLatestClusterVersion();
            assertThat(formatOf(member, null)).isEqualTo("etcd");
            assertThat(formatOf(member, "jangada")).isEqualTo("jangada 4");
            assertThatThrownBy(() -> formatOf(member, "zip"))
                    .hasMessage(
                            "INVALID_ARGUMENT: the metadata jangada-backup-format must be one of"
                                    + " auto, etcd, jangada");
            String endpoint = "http://127.0.0.1:" + member.address().getPort();
            for (var format : io.jangada.client.BackupFormat.values()) {
                // The client throws if it receives another format.
                assertThat(client.snapshot(endpoint, null, format, (_, _) -> {}))
                        .isEqualTo("3.6.0");
            }
            HttpRequest json =
                    HttpRequest.newBuilder(URI.create(endpoint + "/v3/maintenance/snapshot"))
                            .header("jangada-backup-format", "jangada")
                            .POST(HttpRequest.BodyPublishers.ofString("{}"))
                            .build();
            try (HttpClient http = HttpClient.newHttpClient()) {
                assertThat(http.send(json, HttpResponse.BodyHandlers.ofString()).body())
                        .as("\"jangad\" in Base64")
                        .contains("\"blob\":\"amFuZ2Fk");
            }
        }
    }

    @Test
    void flagChoosesForCallsThatDoNot() throws Exception {
        try (TestMember member = TestMember.start(folder.resolve("a"), "--backup-format=jangada")) {
            member.awaitLatestClusterVersion();
            assertThat(formatOf(member, null)).isEqualTo("jangada 4");
            assertThat(formatOf(member, "etcd")).isEqualTo("etcd");
        }
    }

    @Test
    void nameThatEtcdCannotHoldIsBackedUpInJangadasFormat() throws Exception {
        try (TestMember member = TestMember.start(folder.resolve("a"));
                Client client = member.client().build()) {
            member.awaitLatestClusterVersion();
            client.users().addRole("r".repeat(32_768));
            Path fits = save(member.channel(), "etcd");
            assertThat(TestCommands.run("snapshot", "status", "" + fits).exit()).isZero();
            client.users().addRole("r".repeat(32_769));
            assertThat(formatOf(member, null)).isEqualTo("jangada 4");
            assertThatThrownBy(() -> formatOf(member, "etcd"))
                    .hasMessageContaining("FAILED_PRECONDITION")
                    .hasMessageContaining("name exceeds 32768 bytes");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "jangada"})
    void restoredMemberServesTheSame(String format) throws Exception {
        List<String> state;
        Path backup;
        try (TestMember member = TestMember.start(folder.resolve("a"), "--bcrypt-cost=4")) {
            member.awaitLatestClusterVersion();
            long revision = SampleData.writeHistory(member.channel(), 1, 6);
            SampleData.compact(member.channel(), revision - 2);
            SampleData.writeUsers(member.channel());
            Channel root = SampleData.asRoot(member.channel());
            state = ServedState.of(root);
            backup = save(root, format);
            long keys = state.stream().filter(line -> line.startsWith("at " + revision)).count();
            assertThat(TestCommands.run("snapshot", "status", "" + backup).out())
                    .matches("\\p{XDigit}+, %d, %d, \\d+ kB, 3.6.0\n".formatted(revision, keys));
        }
        try (TestMember member = restore(backup, 4)) {
            assertThat(member.replica().clusterVersion()).isEqualTo(4);
            ServedState.assertServes(SampleData.asRoot(member.channel()), state);
            SampleData.assertUsersHaveTheirAccess(member.channel());
        }
    }
}
