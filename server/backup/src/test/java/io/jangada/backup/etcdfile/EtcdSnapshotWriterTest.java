package io.jangada.backup.etcdfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.BackupStream;
import io.jangada.backup.bbolt.BboltReader;
import io.jangada.backup.bbolt.BboltWriter;
import io.jangada.backup.etcdfile.EtcdSnapshotFile.HashCheck;
import io.jangada.database.Commands;
import io.jangada.database.Database;
import io.jangada.database.StoreImage;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Writes stores in etcd's format and reads them back. {@code BackToEtcdTest} uses etcd itself. */
final class EtcdSnapshotWriterTest {
    @TempDir private Path folder;

    private Database database = new Database();

    @BeforeEach
    void reset() {
        database = new Database();
        database.clusterVersionRaised(ClusterVersion.LATEST);
    }

    private void apply(Command command) {
        database.apply(1, Commands.encode(command, Long.MAX_VALUE));
    }

    private void apply(AuthCommand command) {
        database.apply(1, Commands.encode(command));
    }

    private Path write(BboltWriter bbolt) throws IOException {
        Path file = Files.createTempFile(folder, "backup", ".db");
        BackupStream stream = new BackupStream(bbolt.iterator(), bbolt.bytes());
        try (OutputStream out = Files.newOutputStream(file)) {
            for (byte[] blob = stream.next(); blob != null; blob = stream.next()) {
                out.write(blob);
            }
        }
        return file;
    }

    private Path write() throws IOException {
        try (StoreImage snapshot = database.snapshot()) {
            return write(
                    EtcdSnapshotWriter.database(snapshot.contents(), snapshot.auth(), 0, () -> {}));
        }
    }

    private static EtcdSnapshotFile read(Path file) throws IOException {
        return EtcdSnapshotFile.read(
                file, HashCheck.REQUIRED, Path.of(System.getProperty("java.io.tmpdir")), _ -> {});
    }

    private static byte[] joined(Image snapshot) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (snapshot) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                all.writeBytes(piece.toArray());
            }
        }
        return all.toByteArray();
    }

    private void applyRandomCommands(Random random) {
        List<Key> keys =
                new ArrayList<>(IntStream.range(0, 8).mapToObj(i -> Key.of("k" + i)).toList());
        for (int commands = random.nextInt(30); commands > 0; commands--) {
            if (random.nextInt(6) == 0) {
                apply(new Compact(Math.max(0, database.store().revision() - random.nextInt(3))));
                continue;
            }
            Collections.shuffle(keys, random);
            List<Operation> writes = new ArrayList<>();
            for (Key key : keys.subList(0, 1 + random.nextInt(4))) {
                writes.add(
                        random.nextInt(3) == 0
                                ? new DeleteRange(KeyRange.of(key), false)
                                : Put.of(key, Value.of("v".repeat(random.nextInt(300)))));
            }
            apply(new Txn(List.of(), writes, List.of()));
        }
    }

    /**
     * The store changes, and is compacted, between the layout of the file and its contents. For
     * every other seed, the keys do not fit into the memory for sorting.
     */
    @Test
    void randomStoresComeBackAsTheSameSnapshot() throws IOException {
        for (int seed = 0; seed < 150; seed++) {
            reset();
            Random random = new Random(seed);
            applyRandomCommands(random);
            byte[] expected = joined(database.snapshot());
            try (StoreImage snapshot = database.snapshot()) {
                BboltWriter bbolt =
                        EtcdSnapshotWriter.database(
                                snapshot.contents(), snapshot.auth(), 0, () -> {});
                applyRandomCommands(random);
                long sortMemoryBytes = seed % 2 == 0 ? 1 << 20 : 600;
                try (EtcdSnapshotFile file =
                        EtcdSnapshotFile.read(
                                write(bbolt),
                                HashCheck.REQUIRED,
                                folder,
                                sortMemoryBytes,
                                _ -> {})) {
                    assertThat(joined(file.openSnapshot(_ -> {})))
                            .as("seed %d", seed)
                            .isEqualTo(expected);
                }
            }
        }
    }

    private void grantLeases() {
        apply(new LeaseGrant(-5, 100));
        apply(new LeaseGrant(7, 600));
        apply(new LeaseKeeper(1));
        apply(new LeaseCheckpoint(1, List.of(new LeaseCheckpoint.Remaining(7, 30))));
    }

    @Test
    void leasesKeepTheirRemainingTimeWhereEtcdDoesNotReadIt() throws IOException {
        grantLeases();
        Path file = write();
        assertThat(read(file).state().leases())
                .containsExactly(new Lease(-5, 1, 100, 100), new Lease(7, 2, 600, 30));
        List<Long> forEtcd = new ArrayList<>();
        try (BboltReader reader = BboltReader.open(file)) {
            reader.scan(
                    EtcdSchema.LEASE_BUCKET::equals,
                    (_, entry) ->
                            forEtcd.add(
                                    io.jangada.api.internal.leasepb.Lease.parseFrom(entry.value())
                                            .getRemainingTTL()));
        }
        assertThat(forEtcd).containsExactly(0L, 0L);
    }

    /** etcd may have renewed the lease since, without rewriting its record. */
    @Test
    void remainingTimeIsIgnoredOnceEtcdHasUsedTheFile() throws IOException {
        grantLeases();
        List<BboltWriter.Bucket> buckets = new ArrayList<>();
        try (BboltReader reader = BboltReader.open(write())) {
            reader.scan(
                    _ -> true,
                    new BboltReader.Visitor() {
                        private List<BboltWriter.Entry> entries = new ArrayList<>();

                        @Override
                        public void bucket(String name) {
                            entries = new ArrayList<>();
                            buckets.add(new BboltWriter.Bucket(name, entries));
                            if (name.equals(EtcdSchema.META_BUCKET)) {
                                entries.add(
                                        BboltWriter.Entry.of(
                                                EtcdSchema.CONSISTENT_INDEX.getBytes(
                                                        StandardCharsets.US_ASCII),
                                                new byte[Long.BYTES]));
                            }
                        }

                        @Override
                        public void entry(String bucket, BboltReader.Entry entry) {
                            entries.add(
                                    BboltWriter.Entry.of(array(entry.key()), array(entry.value())));
                        }
                    });
        }
        assertThat(read(write(new BboltWriter(buckets, () -> {}))).state().leases())
                .contains(new Lease(7, 2, 600, 600));
    }

    private static byte[] array(ByteBuffer bytes) {
        return Value.copyOf(bytes).array();
    }

    @Test
    void usersKeepTheirHashesAndTheAuthRevision() throws IOException {
        apply(new AuthCommand.AddUser("with", "JDJhJDA0JA=="));
        apply(new AuthCommand.AddUser("without", ""));
        assertThat(read(write()).state().auth()).isEqualTo(database.auth().state());
    }

    /** As it is, etcd would accept this hash, although Jangada matches no password with it. */
    @Test
    void hashThatIsNotBase64StaysUnusable() throws IOException {
        apply(new AuthCommand.AddUser("u", "$2a$04$" + ".".repeat(53)));
        assertThat(read(write()).state().auth().users().values())
                .singleElement()
                .satisfies(user -> assertThat(user.hash()).as("\"*\" in Base64").isEqualTo("Kg=="));
    }

    @Test
    void alarmComesBack() throws IOException {
        assertThat(read(write()).state().header().full()).isFalse();
        try (StoreImage snapshot = database.snapshot()) {
            Path file =
                    write(
                            EtcdSnapshotWriter.database(
                                    snapshot.contents(), snapshot.auth(), 9, () -> {}));
            assertThat(read(file).state().header().full()).isTrue();
        }
    }
}
