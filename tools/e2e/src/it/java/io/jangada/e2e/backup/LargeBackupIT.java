package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;

import io.jangada.api.mvccpb.KeyValue;
import io.jangada.backup.BackupStream;
import io.jangada.backup.bbolt.BboltWriter;
import io.jangada.backup.bbolt.BboltWriter.Bucket;
import io.jangada.backup.bbolt.BboltWriter.Entry;
import io.jangada.backup.etcdfile.RevisionKey;
import io.jangada.client.BackupFormat;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** Backups, restores and {@code verify} of more data than the heap holds. */
@Tag("long")
final class LargeBackupIT {
    private static final String TOOL_HEAP = "-Xmx24m";
    private static final int PUTS_PER_TXN = 125;

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    private final String clientUrl = "http://127.0.0.1:" + FreePorts.free(1).getFirst();
    private final String peerUrl = "http://127.0.0.1:" + FreePorts.free(1).getFirst();

    /** The keys alone exceed the tools' heap. Half of the versions precede the compaction. */
    @Test
    void storeSurvivesBothFormatsInTurn() throws IOException {
        Path jangada = folder.resolve("jangada.db");
        Path etcd = folder.resolve("etcd.db");
        String restored = "Restored 80000 keys at revision 641";
        assertThat(restore(writeEtcdFile(), "first")).startsWith(restored);
        long hash;
        try (TestProcess _ = start("first", "-Xmx64m");
                Client client = client()) {
            hash = client.maintenance().hashKv(clientUrl, 0).value();
            save(client, BackupFormat.JANGADA, jangada, () -> {});
        }
        assertThat(Files.size(jangada)).isGreaterThan(80_000_000);
        assertThat(tool("verify", "" + folder.resolve("first")))
                .contains("80000 keys at revision 641")
                .endsWith("sound\n");
        assertThat(restore(jangada, "second")).startsWith(restored);
        assertThat(tool("verify", "" + folder.resolve("second")))
                .contains("80000 keys at revision 641");
        try (TestProcess _ = start("second", "-Xmx64m");
                Client client = client()) {
            assertThat(client.maintenance().hashKv(clientUrl, 0).value()).isEqualTo(hash);
            save(client, BackupFormat.ETCD, etcd, () -> {});
        }
        assertThat(Files.size(etcd)).isGreaterThan(80_000_000);
        assertThat(tool("snapshot", "status", "" + etcd)).contains(", 641, 80000, ");
    }

    /** Writes transactions of random keys, which is faster than having a server apply them. */
    private Path writeEtcdFile() throws IOException {
        Entry compaction =
                Entry.of(
                        "finishedCompactRev".getBytes(US_ASCII),
                        new RevisionKey(320, 0, false).encode());
        List<Bucket> buckets = new ArrayList<>();
        buckets.add(bucket("meta", List.of(compaction)));
        buckets.add(
                bucket(
                        "key",
                        () -> IntStream.range(0, 80_000).mapToObj(LargeBackupIT::put).iterator()));
        for (String empty : List.of("lease", "auth", "authUsers", "authRoles")) {
            buckets.add(bucket(empty, List.of()));
        }
        BboltWriter database = new BboltWriter(buckets, () -> {});
        BackupStream stream = new BackupStream(database.iterator(), database.bytes());
        Path file = folder.resolve("source.db");
        try (OutputStream out = Files.newOutputStream(file)) {
            for (byte[] blob = stream.next(); blob != null; blob = stream.next()) {
                out.write(blob);
            }
        }
        return file;
    }

    private static Bucket bucket(String name, Iterable<Entry> entries) {
        return new Bucket(name, entries);
    }

    private static Entry put(int number) {
        long revision = 2L + number / PUTS_PER_TXN;
        return Entry.of(
                new RevisionKey(revision, number % PUTS_PER_TXN, false).encode(),
                KeyValue.newBuilder()
                        .setKey(bytes(number, 400))
                        .setValue(bytes(-number, 600))
                        .setCreateRevision(revision)
                        .setModRevision(revision)
                        .setVersion(1)
                        .build()
                        .toByteArray());
    }

    /** The store stays small, but what compaction discards meanwhile exceeds the heap. */
    @Test
    void stalledBackupDoesNotFillTheHeap() throws IOException {
        Path file = folder.resolve("backup.db");
        try (TestProcess member = start("data", "-Xmx128m");
                Client client = client()) {

            for (int i = 0; i < 20; i++) {
                var _ = client.put(Operation.Put.of(bytes(i, 8), bytes(i, 500_000)));
            }
            try {
                save(client, BackupFormat.ETCD, file, this::overwriteAndCompact);
                assertThat(tool("snapshot", "status", "" + file)).contains(", 21, 20, ");
            } catch (CallException failed) {
                // On a slow machine, the client has stalled for longer than a member allows.
                assertThat(failed).as(member.log()).hasMessageContaining("too little for too long");
            }
            assertThat(client.put("after", "").header().revision()).isEqualTo(1 + 20 + 300 + 1);
        }
    }

    private void overwriteAndCompact() {
        try (Client writer = client()) {
            Operation.Put put = Operation.Put.of(bytes(0, 8), bytes(0, 500_000));
            for (int i = 1; i <= 300; i++) {
                long revision = writer.put(put).header().revision();
                if (i % 4 == 0) {
                    writer.compact(revision, false);
                }
            }
        }
    }

    /** Saves a backup, and reads nothing while {@code pause} runs after the first message. */
    private void save(Client client, BackupFormat format, Path file, Runnable pause)
            throws IOException {
        AtomicBoolean paused = new AtomicBoolean();
        try (OutputStream out = Files.newOutputStream(file)) {
            client.snapshot(
                    clientUrl,
                    null,
                    format,
                    (blob, _) -> {
                        blob.writeTo(out);
                        if (!paused.getAndSet(true)) {
                            pause.run();
                        }
                    });
        }
    }

    private static ByteString bytes(int seed, int count) {
        byte[] bytes = new byte[count];
        new Random(seed).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private Client client() {
        return Client.builder()
                .endpoints(List.of(clientUrl))
                .timeout(Duration.ofMinutes(2))
                .build();
    }

    private TestProcess start(String dataDir, String heap, String... flags) {
        List<String> command =
                new ArrayList<>(JangadaCommand.server(JangadaCommand.withHeap(heap)));
        command.addAll(
                List.of(
                        "--data-dir=" + folder.resolve(dataDir),
                        "--listen-client-urls=" + clientUrl,
                        "--advertise-client-urls=" + clientUrl,
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster=default=" + peerUrl));
        command.addAll(List.of(flags));
        TestProcess member = TestProcess.start(folder.resolve(dataDir + ".log"), command);
        member.awaitLine("ready to serve client requests");
        return member;
    }

    private String restore(Path file, String dataDir) {
        return tool(
                "snapshot",
                "restore",
                "" + file,
                "--keep-revisions",
                "--data-dir=" + folder.resolve(dataDir),
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl);
    }

    private String tool(String... arguments) {
        ExitResult result =
                TestProcess.run(folder, JangadaCommand.tool(List.of(TOOL_HEAP), arguments));
        assertThat(result.status()).as(result.out()).isZero();
        return result.out();
    }
}
