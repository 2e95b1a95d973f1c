package io.jangada.server.backup;

import io.jangada.database.Inspection;
import io.jangada.database.StoreSize;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/**
 * A backup file that was read to its end and verified.
 *
 * @param header describes the store in the backup
 * @param bytes the size of the file
 * @param hash the CRC32C of the store's snapshot; equal stores have equal hashes
 * @param sha256 the SHA-256 of everything before the trailing hash, in hexadecimal
 * @param inspection what reading the store's snapshot found
 */
public record BackupFile(
        Path file, BackupHeader header, long bytes, int hash, String sha256, Inspection inspection)
        implements RestoreSource {

    /**
     * Reads and verifies all of {@code file}, in bounded memory.
     *
     * @param verifyHash whether the trailing SHA-256 must be present and correct; all other
     *     checksums are always verified
     * @param onProgress receives the number of bytes read so far
     * @throws IOException if the file is invalid; the message gives the file, the offset and what
     *     to do
     */
    public static BackupFile read(Path file, boolean verifyHash, LongConsumer onProgress)
            throws IOException {
        MessageDigest digest = Sha256.newDigest();
        try (BackupReader reader = BackupReader.open(file, digest)) {
            BackupHeader header = reader.header();
            boolean hasHash = reader.checkLength(verifyHash);
            Inspection inspection = new Inspection();
            for (Bytes chunk = reader.nextChunk(); chunk != null; chunk = reader.nextChunk()) {
                inspectChunk(inspection, chunk, reader);
                onProgress.accept(reader.offset());
            }
            finishInspection(inspection, reader);
            int hash = reader.readEnd();
            byte[] sha256 = digest.digest();
            if (verifyHash && hasHash) {
                reader.verifyHash(sha256);
            }
            return new BackupFile(
                    file,
                    header,
                    Files.size(file),
                    hash,
                    HexFormat.of().formatHex(sha256),
                    inspection);
        }
    }

    /** Whether {@code file} is a regular file that starts as a backup in this format does. */
    public static boolean hasMagicNumber(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream input = Files.newInputStream(file)) {
            ByteBuffer head = ByteBuffer.wrap(input.readNBytes(Long.BYTES));
            return head.remaining() == Long.BYTES && head.getLong() == BackupHeader.MAGIC;
        }
    }

    /**
     * Returns the size of the store's snapshot from the header alone. Returns 0 if {@code file} has
     * no valid header or another length than that states; {@link #read} reports why.
     */
    public static long statedSnapshotBytes(Path file) {
        try (BackupReader reader = BackupReader.open(file, Sha256.newDigest())) {
            reader.checkLength(false);
            return reader.header().snapshotBytes();
        } catch (IOException invalid) {
            return 0;
        }
    }

    private static void inspectChunk(Inspection inspection, Bytes chunk, BackupReader reader)
            throws IOException {
        try {
            inspection.take(chunk);
        } catch (IllegalArgumentException malformed) {
            throw reader.invalid(String.valueOf(malformed.getMessage()));
        }
    }

    private static void finishInspection(Inspection inspection, BackupReader reader)
            throws IOException {
        try {
            inspection.end();
        } catch (IllegalArgumentException malformed) {
            throw reader.invalid(String.valueOf(malformed.getMessage()));
        }
        BackupHeader header = reader.header();
        if (inspection.revision() != header.revision()
                || inspection.compactRevision() != header.compactRevision()
                || inspection.keys() != header.keys()) {
            throw reader.invalid(
                    "the store has revision %d, compact revision %d and %d keys, but the header says %d, %d and %d"
                            .formatted(
                                    inspection.revision(),
                                    inspection.compactRevision(),
                                    inspection.keys(),
                                    header.revision(),
                                    header.compactRevision(),
                                    header.keys()));
        }
        if (inspection.clusterVersion() > header.clusterVersion()) {
            throw reader.invalid(
                    "the store needs cluster version %d, but the header says %d"
                            .formatted(inspection.clusterVersion(), header.clusterVersion()));
        }
    }

    @Override
    public long revision() {
        return header.revision();
    }

    @Override
    public long keys() {
        return header.keys();
    }

    @Override
    public StoreSize storeSize(boolean withHistory) {
        return inspection.size(withHistory);
    }

    @Override
    public int clusterVersion() {
        return header.clusterVersion();
    }

    @Override
    public SnapshotStatus status() {
        return new SnapshotStatus(hash, revision(), keys(), bytes, header.version());
    }

    /**
     * Opens the store's snapshot. It is verified again while it is read, so {@link Image#next} may
     * throw an {@link UncheckedIOException}. It also throws at the end if the file has changed
     * since it was verified.
     */
    @Override
    public Image openSnapshot(LongConsumer onProgress) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        BackupReader reader = BackupReader.open(file, digest);
        return new Image() {
            @Override
            public @Nullable Bytes next() {
                try {
                    Bytes chunk = reader.nextChunk();
                    onProgress.accept(reader.offset());
                    if (chunk == null) {
                        reader.readEnd();
                        checkUnchanged(HexFormat.of().formatHex(digest.digest()));
                    }
                    return chunk;
                } catch (IOException corrupt) {
                    throw new UncheckedIOException(corrupt);
                }
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }

    private void checkUnchanged(String found) throws IOException {
        if (!found.equals(sha256)) {
            throw new IOException(file + " has changed since it was verified");
        }
    }
}
