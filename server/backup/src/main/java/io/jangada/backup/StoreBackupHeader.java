package io.jangada.backup;

import io.jangada.member.backup.BackupHeader;
import io.jangada.member.backup.BackupWriter;
import io.jangada.member.backup.NodeBackupDecoder;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Image;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * The header of a backup in the server's own format, versions 1 and 2, which describes the store in
 * it. The file's numbers are big-endian.
 *
 * <pre>
 * header   512 bytes
 * chunk*   64 KiB of the snapshot (the last may be shorter), then the CRC32C of
 *          the chunk's number (8 bytes) and its contents
 * end      "jangadaE", CRC32C of the whole snapshot, CRC32C of these 12 bytes
 * padding  zeros, to a multiple of 512
 * hash     SHA-256 of everything before, 32 bytes
 * </pre>
 *
 * <p>The file length is therefore 32 more than a multiple of 512, which is how etcd's clients
 * recognize that a snapshot has its hash.
 *
 * <p>The header holds "jangadaB", the format version (4 bytes) and the chunk size (4); then 8 bytes
 * each for the cluster ID, the revision, the compact revision, the key count, the snapshot size and
 * the log index; then 32 bytes for the storage version in ASCII; then, in format 2, the cluster
 * version (4). Zeros follow, and the last four bytes are a CRC32C of all the others.
 *
 * @param clusterId the cluster that the backup was taken from
 * @param revision the store's revision
 * @param compactRevision the oldest revision that can be read; -1 if the store was never compacted
 * @param keys the number of keys at {@code revision}
 * @param snapshotBytes the size of the store's snapshot
 * @param index the last entry of that cluster's log that the snapshot covers
 * @param version the storage version, in etcd's numbering
 * @param clusterVersion the lowest cluster version that can read the store
 */
public record StoreBackupHeader(
        long clusterId,
        long revision,
        long compactRevision,
        long keys,
        long snapshotBytes,
        long index,
        String version,
        int clusterVersion)
        implements BackupHeader {
    static final long MAGIC = NodeBackupDecoder.SERVER_MAGIC;
    public static final int HEADER_BYTES = 512;
    static final int END_BYTES = 16;

    /** The format that cluster version 1 had. It is only read. */
    static final int FORMAT = 1;

    /** The format that is written. */
    static final int FORMAT_WITH_CLUSTER_VERSION = 2;

    private static final long END_MAGIC = 0x6a616e6761646145L;
    private static final int BLOCK_BYTES = 512;
    private static final long SNAPSHOT_BYTES_MAX = 1L << 48;
    private static final int VERSION_OFFSET = 64;
    private static final int VERSION_BYTES = 32;
    static final int CLUSTER_VERSION_OFFSET = 96;
    private static final int CRC_OFFSET = HEADER_BYTES - Integer.BYTES;

    public StoreBackupHeader {
        if (snapshotBytes <= 0) {
            throw new IllegalStateException(
                    "the snapshot size must be positive, was " + snapshotBytes);
        }
        if (version.length() > VERSION_BYTES) {
            throw new IllegalStateException(
                    "the storage version must have at most 32 characters, was " + version);
        }
    }

    @Override
    public ByteBuffer encode() {
        ByteBuffer to = ByteBuffer.allocate(HEADER_BYTES);
        to.putLong(MAGIC).putInt(FORMAT_WITH_CLUSTER_VERSION);
        to.putInt(BackupWriter.CHUNK_BYTES);
        to.putLong(clusterId).putLong(revision).putLong(compactRevision);
        to.putLong(keys).putLong(snapshotBytes).putLong(index);
        to.put(VERSION_OFFSET, version.getBytes(StandardCharsets.US_ASCII));
        to.putInt(CLUSTER_VERSION_OFFSET, clusterVersion);
        to.putInt(CRC_OFFSET, crc(to.slice(0, CRC_OFFSET)));
        return to.clear();
    }

    /** Returns null unless these bytes are an intact header. */
    public static @Nullable StoreBackupHeader parse(ByteBuffer from) {
        return from.remaining() == HEADER_BYTES && hasValidCrc(from) && hasValidSizes(from)
                ? decode(from)
                : null;
    }

    /** Decodes a header that passed {@link #hasValidCrc} and {@link #hasValidSizes}. */
    static StoreBackupHeader decode(ByteBuffer from) {
        byte[] version = new byte[VERSION_BYTES];
        from.get(VERSION_OFFSET, version);
        return new StoreBackupHeader(
                from.getLong(16),
                from.getLong(24),
                from.getLong(32),
                from.getLong(40),
                from.getLong(48),
                from.getLong(56),
                new String(version, StandardCharsets.US_ASCII).replace("\0", ""),
                from.getInt(8) == FORMAT
                        ? ClusterVersion.INITIAL
                        : from.getInt(CLUSTER_VERSION_OFFSET));
    }

    static boolean hasValidCrc(ByteBuffer from) {
        return from.getInt(CRC_OFFSET) == crc(from.slice(0, CRC_OFFSET));
    }

    /** Whether the chunk size and the snapshot size are ones that this format allows. */
    static boolean hasValidSizes(ByteBuffer from) {
        return from.getInt(12) == BackupWriter.CHUNK_BYTES
                && from.getLong(48) > 0
                && from.getLong(48) <= SNAPSHOT_BYTES_MAX;
    }

    /** The size of the whole file, including the trailing SHA-256. */
    public long fileBytes() {
        return hashOffset() + BackupStream.HASH_BYTES;
    }

    /** Returns the file for {@code snapshot}, which the caller closes. */
    public BackupStream stream(Image snapshot) {
        BackupWriter writer = new BackupWriter(this, snapshot);
        return new BackupStream(writer, hashOffset(), _ -> writer.pieceBytes());
    }

    @Override
    public OptionalLong statedBytes() {
        return OptionalLong.of(snapshotBytes);
    }

    @Override
    public ByteBuffer trailer(int stateCrc) {
        ByteBuffer to = ByteBuffer.allocate((int) (hashOffset() - endOffset()));
        to.putLong(END_MAGIC).putInt(stateCrc);
        return to.putInt(crc(to.duplicate().flip())).clear();
    }

    /** The offset of the end marker. */
    long endOffset() {
        long chunks = Math.ceilDiv(snapshotBytes, BackupWriter.CHUNK_BYTES);
        return HEADER_BYTES + snapshotBytes + Integer.BYTES * chunks;
    }

    private long hashOffset() {
        return Math.ceilDiv(endOffset() + END_BYTES, BLOCK_BYTES) * BLOCK_BYTES;
    }

    static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
