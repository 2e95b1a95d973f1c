package io.jangada.embedded.internal.backup;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/**
 * The layout of a backup file. All numbers are big-endian.
 *
 * <pre>
 * start    "jangadaM", the format version (4)
 * block 0  the {@link BackupHeader}
 * block*   up to 64 KiB of the state machine's snapshot
 * block    empty, which marks the end
 * hash     SHA-256 of everything before (32)
 * </pre>
 *
 * <p>A block is its length (4), its contents, and the CRC32C of its number (8) and its contents.
 */
final class BackupLayout {
    static final long MAGIC = 0x6a616e676164614dL;
    static final int FORMAT = 1;
    static final int BLOCK_BYTES_MAX = 64 << 10;
    static final int HASH_BYTES = 32;

    private BackupLayout() {}

    /** The number is part of the checksum, so that a misplaced block is detected. */
    static int blockCrc(long number, byte[] contents, int length) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
        crc.update(contents, 0, length);
        return (int) crc.getValue();
    }

    static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }
}
