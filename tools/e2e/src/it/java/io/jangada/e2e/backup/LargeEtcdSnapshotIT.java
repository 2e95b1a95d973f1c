package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Restores snapshots of etcd that are far larger than the heap. */
@Tag("slow")
final class LargeEtcdSnapshotIT {
    private static final String SMALL_HEAP = "JANGADA_JAVA_OPTS=-Xmx32m";
    private static final int KEYS = 1_000;
    private static final int VERSIONS = 3;
    private static final int VALUE_BYTES = 100_000;
    private static final int PUTS_PER_TXN = 10;

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    private final String clientUrl = "http://127.0.0.1:" + FreePorts.free(1).getFirst();
    private final String peerUrl = "http://127.0.0.1:" + FreePorts.free(1).getFirst();

    @Test
    void restoresTenTimesTheHeap() throws IOException {
        Path snapshot =
                snapshotOf(client -> {
                    for (int first = 0; first < KEYS * VERSIONS; first += PUTS_PER_TXN) {
                        Operation[] puts = new Operation[PUTS_PER_TXN];
                        for (int i = 0; i < PUTS_PER_TXN; i++) {
                            puts[i] = Operation.Put.of(key(first + i), bytes(first + i));
                        }
                        var _ = client.txn(Operation.Txn.when().then(puts));
                    }
                });
        assertThat(Files.size(snapshot)).isGreaterThan(300_000_000);

        ExitResult result = restore(snapshot);
        assertThat(result.status()).as(result.out()).isZero();
        assertThat(result.out()).contains("Restored 1000 keys at revision 301", "size: 301 MB");

        List<String> server = new ArrayList<>(JangadaCommand.server(List.of("-Xmx64m")));
        server.addAll(flags("restored"));
        try (TestProcess member = TestProcess.start(folder.resolve("member.log"), server);
                Client client = client()) {
            member.awaitLine("ready to serve client requests");
            for (int put = 0; put < KEYS * VERSIONS; put += 7) {
                Operation.Get get =
                        Operation.Get.of(Range.key(key(put))).atRevision(2 + put / PUTS_PER_TXN);
                assertThat(client.get(get).kvs().getFirst().value()).isEqualTo(bytes(put));
            }
            assertThat(client.put("next", "").header().revision()).isGreaterThan(1_000_000_000);
        }
    }

    @Test
    void restoresKeysThatAloneExceedTheHeap() throws IOException {
        Path snapshot =
                snapshotOf(client -> {
                    for (int i = 0; i < 500; i++) {
                        var _ = client.put(Operation.Put.of(bytes(i), ByteString.EMPTY));
                    }
                });
        ExitResult result = restore(snapshot);
        assertThat(result.status()).as(result.out()).isZero();
        assertThat(result.out()).startsWith("Restored 500 keys at revision 501");
    }

    private static ByteString key(int put) {
        return ByteString.copyFromUtf8("k" + put % KEYS);
    }

    private static ByteString bytes(int seed) {
        byte[] bytes = new byte[VALUE_BYTES];
        new Random(seed).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private Client client() {
        return Client.builder()
                .endpoints(List.of(clientUrl))
                .timeout(Duration.ofMinutes(2))
                .build();
    }

    private List<String> flags(String dataDir) {
        return List.of(
                "--data-dir=" + folder.resolve(dataDir),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl);
    }

    private Path snapshotOf(Consumer<Client> writes) {
        Tools.require("etcd");
        List<String> command = new ArrayList<>(List.of("etcd"));
        command.addAll(flags("etcd"));
        Path file = folder.resolve("etcd.db");
        try (TestProcess etcd = TestProcess.start(folder.resolve("etcd.log"), command);
                Client client = client()) {
            etcd.awaitLine("ready to serve client requests");
            writes.accept(client);
            ExitResult saved =
                    TestProcess.run(
                            folder,
                            List.of(
                                    "etcdctl",
                                    "--endpoints=" + clientUrl,
                                    "--dial-timeout=1m",
                                    "snapshot",
                                    "save",
                                    file.toString()));
            assertThat(saved.status()).as(saved.out()).isZero();
        }
        return file;
    }

    private ExitResult restore(Path snapshot) {
        return TestProcess.run(
                folder,
                List.of(
                        "env",
                        SMALL_HEAP,
                        JangadaCommand.launcher().toString(),
                        "snapshot",
                        "restore",
                        snapshot.toString(),
                        "--data-dir=" + folder.resolve("restored")));
    }
}
