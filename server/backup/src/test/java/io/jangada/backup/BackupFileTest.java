package io.jangada.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.Commands;
import io.jangada.database.Database;
import io.jangada.database.StoreImage;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.member.backup.BackupWriter;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A backup file holds the store's snapshot, and every corruption of it is detected. */
class BackupFileTest {
    private static final long QUOTA = 1L << 30;
    private static final String ADVICE = "; use another copy, or take another backup";

    private Database database = new Database();
    private long index;

    @TempDir private Path folder;
    private Path file = Path.of("");
    private int clusterVersion = 1;

    @BeforeEach
    void name() {
        file = folder.resolve("backup.db");
    }

    private void put(String key, String value) {
        Put put = Put.of(Key.of(key), Value.of(value));
        database.apply(++index, Commands.encode(put, QUOTA));
    }

    private StoreBackupHeader header(long keys) {
        long bytes = 0;
        StoreImage snapshot = database.snapshot();
        for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
            bytes += piece.size();
        }
        return new StoreBackupHeader(
                -7,
                snapshot.revision(),
                snapshot.compactRevision(),
                keys,
                bytes,
                12,
                "3.6.0",
                clusterVersion);
    }

    private static byte[] written(StoreBackupHeader header, Image snapshot) {
        BackupStream writer = header.stream(snapshot);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(writer.remainingBytes()).isEqualTo(header.fileBytes() - 32);
        long left = writer.remainingBytes();
        List<byte[]> blobs = new ArrayList<>();
        for (byte[] blob = writer.next(); blob != null; blob = writer.next()) {
            assertThat(blob.length).isBetween(1, BackupStream.BLOB_BYTES);
            left = Math.max(0, left - blob.length);
            assertThat(writer.remainingBytes()).isEqualTo(left);
            out.writeBytes(blob);
            blobs.add(blob);
        }
        assertThat(blobs.getLast()).hasSize(32);
        return out.toByteArray();
    }

    private byte[] small() {
        put("a", "1");
        put("a", "2");
        put("b", "1");
        database.apply(
                ++index, Commands.encode(new DeleteRange(KeyRange.of(Key.of("b")), false), QUOTA));
        return written(header(1), database.snapshot());
    }

    private byte[] large() {
        for (int i = 0; i < 5; i++) {
            put("k" + i, "v".repeat(60_000 + i));
        }
        return written(header(5), database.snapshot());
    }

    private BackupFile read(byte[] bytes) throws IOException {
        Files.write(file, bytes);
        return BackupFile.read(file, true, _ -> {});
    }

    private void assertInvalid(byte[] bytes, String message) {
        assertThatThrownBy(() -> read(bytes))
                .isInstanceOf(IOException.class)
                .hasMessage(file + message);
    }

    private static byte[] flipped(byte[] bytes, int at) {
        byte[] other = bytes.clone();
        other[at] ^= 0x10;
        return other;
    }

    @Test
    void backupHasItsHeaderAndSnapshot() throws Exception {
        byte[] bytes = large();
        BackupFile backup = read(bytes);
        assertThat(backup.header()).isEqualTo(header(5));
        assertThat(backup.bytes()).isEqualTo(bytes.length);
        assertThat(bytes.length % 512).isEqualTo(32);
        assertThat(joined(backup.openSnapshot(_ -> {}))).isEqualTo(joined(database.snapshot()));
    }

    /** The SHA-256, the cluster ID and the log index differ, but the store is the same. */
    @Test
    void equalStoresHaveTheSameHash() throws Exception {
        BackupFile one = read(large());
        StoreBackupHeader header = header(5);
        StoreBackupHeader elsewhere =
                new StoreBackupHeader(
                        8,
                        header.revision(),
                        header.compactRevision(),
                        5,
                        header.snapshotBytes(),
                        99,
                        "3.6.0",
                        1);
        BackupFile other = read(written(elsewhere, database.snapshot()));
        assertThat(other.hash()).isEqualTo(one.hash());
        assertThat(other.sha256()).isNotEqualTo(one.sha256());
        put("another", "");
        assertThat(read(written(header(6), database.snapshot())).hash()).isNotEqualTo(one.hash());
    }

    private static Bytes joined(Image snapshot) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (snapshot) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                all.writeBytes(piece.toArray());
            }
        }
        return Bytes.owned(all.toByteArray());
    }

    @Test
    void snapshotMayEndAtAChunkBoundary() throws Exception {
        put("k", "v".repeat(60_000));
        int lacking = BackupWriter.CHUNK_BYTES - (int) header(1).snapshotBytes();
        database = new Database();
        put("k", "v".repeat(60_000 + lacking));
        assertThat(header(1).snapshotBytes()).isEqualTo(BackupWriter.CHUNK_BYTES);
        assertThat(read(written(header(1), database.snapshot())).header()).isEqualTo(header(1));
    }

    @Test
    void detectsACorruptByteAtEveryOffset() {
        byte[] bytes = small();
        assertThat(bytes).hasSizeLessThan(2000);
        for (int at = 0; at < bytes.length; at++) {
            byte[] corrupt = flipped(bytes, at);
            assertThatThrownBy(() -> read(corrupt))
                    .as("byte %d", at)
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith(file + " at ");
        }
    }

    @Test
    void reportsTheLocationOfCorruption() {
        byte[] bytes = large();
        int chunk = BackupWriter.CHUNK_BYTES + 4;
        int end = bytes.length - 32 - (bytes.length - 32 - (int) header(5).endOffset());
        assertInvalid(
                flipped(bytes, 0),
                " at 0: not a Jangada backup; check that this is the right file");
        assertInvalid(flipped(bytes, 20), " at 0: the header is corrupt" + ADVICE);
        assertInvalid(flipped(bytes, 500), " at 0: the header is corrupt" + ADVICE);
        assertInvalid(flipped(bytes, 512), " at 512: chunk 0 is corrupt" + ADVICE);
        assertInvalid(flipped(bytes, 511 + chunk), " at 512: chunk 0 is corrupt" + ADVICE);
        String third = " at %d: chunk 2 is corrupt".formatted(512 + 2 * chunk) + ADVICE;
        assertInvalid(flipped(bytes, 512 + 2 * chunk), third);
        assertInvalid(flipped(bytes, end), " at " + end + ": the end marker is corrupt" + ADVICE);
        assertInvalid(
                flipped(bytes, end + 15), " at " + end + ": the end marker is corrupt" + ADVICE);
        int padding = end + 16;
        assertThat(padding).isLessThan(bytes.length - 32);
        assertInvalid(
                flipped(bytes, padding), " at " + padding + ": the padding is corrupt" + ADVICE);
        int hashOffset = bytes.length - 32;
        assertThatThrownBy(() -> read(flipped(bytes, hashOffset + 5)))
                .hasMessageStartingWith(file + " at " + hashOffset + ": expected sha256 ");
    }

    /** Each chunk is intact, but in the wrong place. */
    @Test
    void detectsSwappedChunks() {
        for (int i = 0; i < 2; i++) {
            put("k" + i, "v".repeat(3 * BackupWriter.CHUNK_BYTES));
        }
        byte[] bytes = written(header(2), database.snapshot());
        int chunk = BackupWriter.CHUNK_BYTES + 4;
        byte[] exchanged = bytes.clone();
        System.arraycopy(bytes, 512 + chunk, exchanged, 512 + 2 * chunk, chunk);
        System.arraycopy(bytes, 512 + 2 * chunk, exchanged, 512 + chunk, chunk);
        String where = " at " + (512 + chunk) + ": chunk 1 is corrupt";
        assertInvalid(exchanged, where + ADVICE);
    }

    @Test
    void detectsTruncationAtEveryLength() {
        byte[] bytes = small();
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> read(cut))
                    .as("length %d", length)
                    .hasMessageContaining(" at ");
        }
        assertInvalid(
                Arrays.copyOf(bytes, 5), " at 0: not a backup: the file has only 5 bytes" + ADVICE);
        assertInvalid(
                Arrays.copyOf(bytes, 700),
                " at 700: the file is truncated to 700 of " + bytes.length + " bytes" + ADVICE);
        assertInvalid(
                Arrays.copyOf(bytes, bytes.length + 3),
                " at " + bytes.length + ": 3 extra bytes follow the end of the backup" + ADVICE);
    }

    @Test
    void skipHashCheckAcceptsMissingOrWrongHash() throws Exception {
        byte[] bytes = small();
        byte[] cut = Arrays.copyOf(bytes, bytes.length - 32);
        assertInvalid(
                cut, " at " + cut.length + ": snapshot missing hash but --skip-hash-check=false");
        BackupFile withHash = read(bytes);
        BackupFile without = BackupFile.read(Files.write(file, cut), false, _ -> {});
        assertThat(without.sha256()).isEqualTo(withHash.sha256());
        byte[] wrong = flipped(bytes, bytes.length - 1);
        assertThat(BackupFile.read(Files.write(file, wrong), false, _ -> {}).sha256())
                .isEqualTo(withHash.sha256());
        Files.write(file, flipped(bytes, 513));
        assertThatThrownBy(() -> BackupFile.read(file, false, _ -> {}))
                .hasMessageContaining("chunk 0 is corrupt");
    }

    @Test
    void recognizesNewerFormat() {
        byte[] newer = small();
        ByteBuffer.wrap(newer).putInt(8, 3);
        ByteBuffer.wrap(newer).putInt(508, StoreBackupHeader.crc(ByteBuffer.wrap(newer, 0, 508)));
        assertInvalid(
                newer,
                " at 8: backup format 3 is not supported, only 1 and 2; use the version of Jangada"
                        + " that wrote it");
    }

    @Test
    void headerHasTheClusterVersion() throws Exception {
        clusterVersion = 2;
        byte[] raised = small();
        assertThat(ByteBuffer.wrap(raised).getInt(8)).isEqualTo(2);
        assertThat(read(raised).header().clusterVersion()).isEqualTo(2);

        clusterVersion = 6;
        assertInvalid(
                written(header(1), database.snapshot()),
                " at 96: cluster version 6 is not supported, only 1 to 5; use the version of"
                        + " Jangada that wrote it");
    }

    @Test
    void rejectsStoreThatIsNewerThanTheHeaderSays() {
        database.clusterVersionRaised(2);
        List<Operation> puts =
                List.of(Put.of(Key.of("b"), Value.EMPTY), Put.of(Key.of("a"), Value.EMPTY));
        database.apply(++index, Commands.encode(new Txn(List.of(), puts, List.of()), QUOTA));
        assertThatThrownBy(() -> read(written(header(2), database.snapshot())))
                .hasMessageContaining("the store needs cluster version 2, but the header says 1");
    }

    /** These files have valid checksums, but Jangada would not write them. */
    @Test
    void rejectsContentThatContradictsTheHeader() {
        put("a", "1");
        byte[] bytes = written(header(2), database.snapshot());
        assertThatThrownBy(() -> read(bytes))
                .hasMessageContaining(
                        "the store has revision 2, compact revision -1 and 1 keys, but the header"
                                + " says 2, -1 and 2");
        Bytes other = Bytes.utf8("no image of a store");
        StoreBackupHeader header = new StoreBackupHeader(1, 2, -1, 1, other.size(), 3, "3.6.0", 1);
        assertThatThrownBy(() -> read(written(header, Image.of(other))))
                .hasMessageContaining("malformed snapshot: unexpected end of input");
        byte[] impossible = small();
        ByteBuffer.wrap(impossible).putLong(48, -1);
        ByteBuffer.wrap(impossible)
                .putInt(508, StoreBackupHeader.crc(ByteBuffer.wrap(impossible, 0, 508)));
        assertInvalid(
                impossible,
                " at 0: the header has an invalid chunk size or snapshot size" + ADVICE);
    }

    /** The file is corrupted between its verification and the restore. */
    @Test
    void detectsLaterCorruptionDuringRestore() throws Exception {
        byte[] bytes = large();
        BackupFile backup = read(bytes);
        Files.write(file, flipped(bytes, 600));
        try (Image snapshot = backup.openSnapshot(_ -> {})) {
            assertThatThrownBy(snapshot::next)
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("chunk 0 is corrupt");
        }
    }

    /**
     * A restore reads the file twice, and must not take the IDs from one file and the data from
     * another.
     */
    @Test
    void detectsReplacedFileDuringRestore() throws Exception {
        BackupFile checked = read(small());
        put("c", "3");
        Files.write(file, written(header(2), database.snapshot()));
        try (Image snapshot = checked.openSnapshot(_ -> {})) {
            assertThatThrownBy(
                            () -> {
                                while (snapshot.next() != null) {}
                            })
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageEndingWith(file + " has changed since it was verified");
        }
    }

    @Test
    void reportsProgressAfterEachChunk() throws Exception {
        byte[] bytes = large();
        List<Long> offsets = new ArrayList<>();
        BackupFile.read(Files.write(file, bytes), true, offsets::add);
        assertThat(offsets)
                .isSorted()
                .hasSize((int) Math.ceilDiv(header(5).snapshotBytes(), BackupWriter.CHUNK_BYTES));
        assertThat(offsets.getLast()).isEqualTo(header(5).endOffset());
    }
}
