package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.TestCommands;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Fixtures;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Reads back the data directory {@code a} and the {@code backup.db} that version 0.3.0 (d609d8f)
 * wrote. The cluster had two members, of which the other was removed. It has 24 keys at revision
 * 28.
 */
final class OlderServerTest {
    @TempDir private Path folder;

    @BeforeEach
    void unpack() throws IOException {
        Fixtures.unpack("server-0.3.0.tar.gz", folder);
    }

    @Test
    void opensTheDataDirectory() throws Exception {
        String peer = "http://127.0.0.1:" + FreePorts.free();
        Result.Header header = assertAllKeys(folder.resolve("a"), peer);
        assertThat(header.clusterId()).isEqualTo(0x3ee6f27c78fc4b0L);
        assertThat(header.memberId()).isEqualTo(0x20841a002de00821L);
    }

    @Test
    void restoresTheBackup() throws Exception {
        String peer = "http://127.0.0.1:" + FreePorts.free();
        Path data = folder.resolve("restored");
        CommandResult result =
                TestCommands.run(
                        "snapshot",
                        "restore",
                        folder.resolve("backup.db").toString(),
                        "--name=a",
                        "--keep-revisions",
                        "--data-dir=" + data,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=a=" + peer);
        assertThat(result.out()).startsWith("Restored 24 keys at revision 28");
        assertAllKeys(data, peer);
    }

    private static Result.Header assertAllKeys(Path data, String peer) throws Exception {
        try (TestMember member =
                        TestMember.start(
                                data,
                                "--name=a",
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=a=" + peer);
                Client client = member.client().build()) {
            assertThat(client.get(Operation.Get.of(Range.prefix("key"))).kvs())
                    .hasSize(24)
                    .allMatch(each ->
                            each.text().equals(each.key().toStringUtf8().replace("key", "value")));
            Result.Header header = client.put("new", "one").header();
            assertThat(header.revision()).isEqualTo(29);
            return header;
        }
    }
}
