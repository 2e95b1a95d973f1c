package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Lease;
import io.jangada.client.Operation;
import io.jangada.client.Range;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads back a data directory and a backup that 0.4.0 (fb7e8d82) wrote. The directory's snapshot
 * holds the users, lease 17 and the history up to a compaction at revision 3. Lease 18, the last
 * puts and the command that enables authentication are only in its log.
 */
final class ReleasedDataTest {
    private static final Path FIXTURE = Path.of("src/test/resources/server-0.4.0.zip");

    @TempDir private Path folder;
    private String peerUrl;

    @BeforeEach
    void unpack() throws IOException {
        peerUrl = "http://127.0.0.1:" + FreePorts.free();
        try (FileSystem zip = FileSystems.newFileSystem(FIXTURE);
                Stream<Path> entries = Files.walk(zip.getPath(""))) {
            for (Path entry : entries.skip(1).toList()) {
                Files.copy(entry, folder.resolve(entry.toString()));
            }
        }
    }

    @Test
    void opensTheDataDirectory() throws Exception {
        assertThat(folder.resolve("a/member")).isDirectoryContaining("glob:**/snapshot-*");
        assertComplete(folder.resolve("a"), 32, "--max-cluster-version=1");
        assertThat(folder.resolve("a/store")).doesNotExist();
    }

    @Test
    void movesTheDataDirectorysStoreToDisk() throws Exception {
        assertComplete(folder.resolve("a"), 32);
        assertThat(folder.resolve("a/store")).isDirectoryContaining("glob:**/engine-*");
        assertComplete(folder.resolve("a"), 33);
    }

    @Test
    void restoresTheBackup() throws Exception {
        Path data = folder.resolve("restored");
        CommandResult result =
                CommandResult.run(
                        "snapshot",
                        "restore",
                        folder.resolve("backup.db").toString(),
                        "--name=a",
                        "--data-dir=" + data,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster=a=" + peerUrl);

        assertThat(result.out()).startsWith("Restored 23 keys at revision 31");
        assertComplete(data, 32);
    }

    private void assertComplete(Path data, long nextRevision, String... more) throws Exception {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.addAll(
                List.of(
                        "--name=a",
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster=a=" + peerUrl));
        try (TestMember member = TestMember.start(data, flags.toArray(String[]::new));
                Client root = member.client().user("root", "root-password").build();
                Client ann = member.client().user("ann", "ann-password").build();
                Client anonymous = member.client().build()) {
            assertThat(ann.get(Operation.Get.of(Range.prefix("key/"))).kvs())
                    .hasSize(20)
                    .allMatch(
                            kv -> kv.text().equals("value" + kv.key().substring(4).toStringUtf8()));
            assertThatThrownBy(() -> ann.get("history")).hasMessageContaining("permission denied");
            assertThatThrownBy(() -> anonymous.get("key/10"))
                    .hasMessageContaining("user name is empty");

            assertThat(valuesAt(root, "history", 3)).containsExactly("v2");
            assertThat(valuesAt(root, "history", 30)).containsExactly("v5");
            assertThat(valuesAt(root, "history", 31)).containsExactly("v6");
            assertThat(valuesAt(root, "deleted", 7)).containsExactly("gone");
            assertThat(valuesAt(root, "deleted", 8)).isEmpty();
            assertThatThrownBy(() -> valuesAt(root, "history", 2))
                    .hasMessageContaining("compacted");

            assertLease(root.leaseTimeToLive(17, true), 3600, "leased/1");
            assertLease(root.leaseTimeToLive(18, true), 7200, "leased/2");
            assertThat(root.put("new", "value").header().revision()).isEqualTo(nextRevision);
        }
    }

    private static List<String> valuesAt(Client client, String key, long revision) {
        return client.get(Operation.Get.of(Range.key(key)).atRevision(revision)).kvs().stream()
                .map(KeyValue::text)
                .toList();
    }

    private static void assertLease(Lease.Left lease, long grantedSeconds, String key) {
        assertThat(lease.grantedTtl()).isEqualTo(grantedSeconds);
        assertThat(lease.ttl()).isPositive();
        assertThat(lease.keys()).containsExactly(ByteString.copyFromUtf8(key));
    }
}
