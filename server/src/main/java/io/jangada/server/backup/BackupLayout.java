package io.jangada.server.backup;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of a backup in Jangada's own format, versions 1 and 2. All numbers are big-endian.
 *
 * <pre>
 * header   512 bytes, see {@link BackupHeader}
 * chunk*   64 KiB of the snapshot (the last may be shorter), then the CRC32C of
 *          the chunk's number (8 bytes) and its contents
 * end      "jangadaE", CRC32C of the whole snapshot, CRC32C of these 12 bytes
 * padding  zeros, to a multiple of 512
 * hash     SHA-256 of everything before, 32 bytes
 * </pre>
 *
 * <p>The file length is therefore 32 more than a multiple of 512, which is how etcd's clients
 * recognize that a snapshot has its hash.
 */
final class BackupLayout {
    static final int HEADER_BYTES = 512;
    static final int CHUNK_BYTES = 64 << 10;
    static final int END_BYTES = 16;
    static final int HASH_BYTES = 32;

    static final long END_MAGIC = 0x6a616e6761646145L;

    private static final int BLOCK_BYTES = 512;

    private BackupLayout() {}

    static long chunkCount(long snapshotBytes) {
        return (snapshotBytes + CHUNK_BYTES - 1) / CHUNK_BYTES;
    }

    /** The offset of the end marker. */
    static long endOffset(long snapshotBytes) {
        return HEADER_BYTES + snapshotBytes + Integer.BYTES * chunkCount(snapshotBytes);
    }

    /** The offset of the trailing SHA-256. */
    static long hashOffset(long snapshotBytes) {
        long end = endOffset(snapshotBytes) + END_BYTES;
        return (end + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }

    /** Starts a chunk's checksum with its number, so that a misplaced chunk is detected. */
    static CRC32C newChunkCrc(long number) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
        return crc;
    }

    static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    static ByteBuffer endMarker(int snapshotCrc) {
        ByteBuffer mark = ByteBuffer.allocate(END_BYTES).putLong(END_MAGIC).putInt(snapshotCrc);
        return mark.putInt(crc(mark.duplicate().flip())).flip();
    }
}
