package io.jangada.server.backup;

import io.jangada.node.ClusterVersion;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** Reads a backup file sequentially, and validates every part before it is used. */
final class BackupReader implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;
    private final MessageDigest digest;
    private final CRC32C snapshotCrc = new CRC32C();
    private final long length;
    private final BackupHeader header;
    private long offset;
    private long chunkNumber;

    private BackupReader(Path file, FileChannel channel, MessageDigest digest) throws IOException {
        this.file = file;
        this.channel = channel;
        this.digest = digest;
        this.length = channel.size();
        this.header = readHeader();
    }

    /** Opens the file and reads its header. Everything that is read also updates {@code digest}. */
    static BackupReader open(Path file, MessageDigest digest) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            return new BackupReader(file, channel, digest);
        } catch (IOException | RuntimeException refused) {
            channel.close();
            throw refused;
        }
    }

    BackupHeader header() {
        return header;
    }

    /** The number of bytes read so far. */
    long offset() {
        return offset;
    }

    private BackupHeader readHeader() throws IOException {
        if (length < BackupLayout.HEADER_BYTES) {
            throw invalid(0, "not a backup: the file has only " + length + " bytes");
        }
        ByteBuffer bytes = read(BackupLayout.HEADER_BYTES);
        if (bytes.getLong(0) != BackupHeader.MAGIC) {
            throw new IOException(
                    file + " at 0: not a Jangada backup; check that this is the right file");
        }
        if (!BackupHeader.hasValidCrc(bytes)) {
            throw invalid(0, "the header is corrupt");
        }
        int format = bytes.getInt(8);
        if (format != BackupHeader.FORMAT && format != BackupHeader.FORMAT_WITH_CLUSTER_VERSION) {
            throw new IOException(
                    "%s at 8: backup format %d is not supported, only 1 and 2; use the version of Jangada that wrote it"
                            .formatted(file, format));
        }
        if (!BackupHeader.hasValidSizes(bytes)) {
            throw invalid(0, "the header has an invalid chunk size or snapshot size");
        }
        BackupHeader decoded = BackupHeader.decode(bytes);
        int version = decoded.clusterVersion();
        if (version < ClusterVersion.INITIAL || version > ClusterVersion.LATEST) {
            throw new IOException(
                    "%s at %d: cluster version %d is not supported, only %d to %d; use the version of Jangada that wrote it"
                            .formatted(
                                    file,
                                    BackupHeader.CLUSTER_VERSION_OFFSET,
                                    version,
                                    ClusterVersion.INITIAL,
                                    ClusterVersion.LATEST));
        }
        return decoded;
    }

    /**
     * Checks the length of the file, and returns whether it includes the trailing SHA-256.
     *
     * @param required whether a missing SHA-256 is an error
     */
    boolean checkLength(boolean required) throws IOException {
        long expected = header.fileBytes();
        if (length == expected) {
            return true;
        }
        long lengthWithoutHash = expected - BackupLayout.HASH_BYTES;
        if (length == lengthWithoutHash && !required) {
            return false;
        }
        if (length == lengthWithoutHash) {
            throw new IOException(
                    "%s at %d: snapshot missing hash but --skip-hash-check=false"
                            .formatted(file, length));
        }
        if (length > expected) {
            throw invalid(
                    expected, (length - expected) + " extra bytes follow the end of the backup");
        }
        throw invalid(
                length, "the file is truncated to %d of %d bytes".formatted(length, expected));
    }

    /** Returns the next chunk of the snapshot, or null after the last one. */
    @Nullable Bytes nextChunk() throws IOException {
        long left = header.snapshotBytes() - chunkNumber * BackupLayout.CHUNK_BYTES;
        if (left <= 0) {
            return null;
        }
        long at = offset;
        int size = (int) Math.min(left, BackupLayout.CHUNK_BYTES);
        ByteBuffer bytes = read(size + Integer.BYTES);
        ByteBuffer contents = bytes.slice(0, size);
        CRC32C crc = BackupLayout.newChunkCrc(chunkNumber);
        crc.update(contents.duplicate());
        if (bytes.getInt(size) != (int) crc.getValue()) {
            throw invalid(at, "chunk " + chunkNumber + " is corrupt");
        }
        snapshotCrc.update(contents.duplicate());
        chunkNumber++;
        return Bytes.copyOf(contents);
    }

    /**
     * Reads the end marker and the padding after the last chunk. Returns the CRC32C of the
     * snapshot.
     */
    int readEnd() throws IOException {
        long at = offset;
        int crc = (int) snapshotCrc.getValue();
        if (!read(BackupLayout.END_BYTES).equals(BackupLayout.endMarker(crc))) {
            throw invalid(at, "the end marker is corrupt");
        }
        at = offset;
        ByteBuffer padding = read((int) (BackupLayout.hashOffset(header.snapshotBytes()) - at));
        while (padding.hasRemaining()) {
            if (padding.get() != 0) {
                throw invalid(at + padding.position() - 1, "the padding is corrupt");
            }
        }
        return crc;
    }

    /** Reads and compares the trailing SHA-256. Call it after {@link #readEnd}. */
    void verifyHash(byte[] expected) throws IOException {
        long at = offset;
        ByteBuffer found = read(BackupLayout.HASH_BYTES);
        if (!found.equals(ByteBuffer.wrap(expected))) {
            byte[] stored = new byte[BackupLayout.HASH_BYTES];
            found.get(stored);
            throw invalid(
                    at,
                    "expected sha256 %s, got %s"
                            .formatted(
                                    HexFormat.of().formatHex(stored),
                                    HexFormat.of().formatHex(expected)));
        }
    }

    private ByteBuffer read(int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, offset + bytes.position()) < 0) {
                throw invalid(offset + bytes.position(), "the file is truncated");
            }
        }
        offset += size;
        digest.update(bytes.flip().duplicate());
        return bytes;
    }

    /** Returns an error at the current offset. */
    IOException invalid(String what) {
        return invalid(offset, what);
    }

    private IOException invalid(long at, String what) {
        return new IOException(
                "%s at %d: %s; use another copy, or take another backup".formatted(file, at, what));
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException ignored) {
            // The file was only read, so nothing is lost.
            System.getLogger(BackupReader.class.getName())
                    .log(System.Logger.Level.DEBUG, ignored.toString());
        }
    }
}
