package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The 64-byte header that precedes the payload of each log record.
 *
 * <p>Every record has an <em>ordinal</em>, a log sequence number that counts from 1 without gaps.
 * It is computed from {@code durableOrdinal} and {@code positionInBatch}, so it is known even if
 * the neighbouring records are corrupt.
 *
 * @param offset offset of the header in its file
 * @param positionInBatch position of the record in its batch, from 0
 * @param durableOrdinal the last ordinal that was fsynced before this batch was written
 * @param previousChain the chained checksum of the preceding record
 * @param length payload length in bytes
 */
public record WalRecordHeader(
        int offset,
        WalRecordType type,
        int positionInBatch,
        long index,
        long term,
        long durableOrdinal,
        int previousChain,
        int length,
        int crc)
        implements WalRecordMetadata {
    public static final int BYTES = 64;
    static final int MAGIC = 0x4a4e4752;
    private static final int CHECKSUM_OFFSET = 60;

    @Override
    public long ordinal() {
        return durableOrdinal + 1 + positionInBatch;
    }

    public int payloadOffset() {
        return offset + BYTES;
    }

    /**
     * The size of a record with this payload length: header, payload and checksum, padded to 8
     * bytes.
     */
    public static int recordBytes(int length) {
        return (BYTES + length + Integer.BYTES + 7) & -8;
    }

    boolean hasIntactPayload(FileWindow window) {
        if (end() > window.limit) {
            return false;
        }
        int at = window.seek(payloadOffset(), length + 4);
        return FileLayout.crc(window.bytes(), at, length) == window.bytes().getInt(at + length);
    }

    /** Verifies and copies the payload; returns null if it is corrupt. */
    public @Nullable Bytes readPayload(FileWindow window) {
        return hasIntactPayload(window)
                ? Bytes.copyOf(window.slice(payloadOffset(), length))
                : null;
    }

    /** Decodes the header at {@code offset} of a file; returns null if it is invalid. */
    public static @Nullable WalRecordHeader read(
            FileWindow window, int offset, StorageId storageId, long segmentNumber) {
        return offset + BYTES > window.limit
                ? null
                : read(window.slice(offset, BYTES), 0, offset, storageId, segmentNumber);
    }

    /**
     * Decodes the header at {@code at} in {@code source}, which was read from file offset {@code
     * offset}; returns null if it is invalid. No field is trusted unless the checksum matches (R1).
     */
    public static @Nullable WalRecordHeader read(
            ByteBuffer source, int at, int offset, StorageId storageId, long segmentNumber) {
        if (at + BYTES > source.limit() || source.getInt(at) != MAGIC) {
            return null;
        }
        WalRecordType type = WalRecordType.of(source.get(at + 5));
        int length = source.getInt(at + 56);
        int crc = source.getInt(at + CHECKSUM_OFFSET);
        int unsalted = FileLayout.crc(source, at, CHECKSUM_OFFSET);
        if (crc != FileLayout.saltedCrc(unsalted, storageId.incarnation(), segmentNumber, offset)
                || source.get(at + 4) != FileLayout.VERSION
                || type == null
                || source.getLong(at + 8) != storageId.clusterId()
                || source.getLong(at + 16) != storageId.incarnation()
                || source.getInt(at + 48) != storageId.group()
                || length < 0
                || length >= 1 << 24) {
            return null;
        }
        return new WalRecordHeader(
                offset,
                type,
                Short.toUnsignedInt(source.getShort(at + 6)),
                source.getLong(at + 24),
                source.getLong(at + 32),
                source.getLong(at + 40),
                source.getInt(at + 52),
                length,
                crc);
    }
}
