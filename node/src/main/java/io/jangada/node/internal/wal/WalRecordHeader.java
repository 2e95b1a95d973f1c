package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.StorageId;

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
        int crc) {
    public static final int BYTES = 64;
    static final int MAGIC = 0x4a4e4752;
    private static final int CHECKSUM_OFFSET = 60;

    public long ordinal() {
        return durableOrdinal + 1 + positionInBatch;
    }

    public int payloadOffset() {
        return offset + BYTES;
    }

    /** The offset of the next record in the batch. */
    public int end() {
        return offset + recordBytes(length);
    }

    /**
     * The size of a record with this payload length: header, payload and checksum, padded to 8
     * bytes.
     */
    public static int recordBytes(int length) {
        return FileLayout.align(BYTES + length + 4, 8);
    }

    /**
     * Encodes {@code header} at {@code at} in {@code target}, ignoring its {@code crc}; returns the
     * computed checksum.
     */
    public static int write(
            ByteBuffer target,
            int at,
            WalRecordHeader header,
            StorageId storageId,
            long segmentNumber) {
        target.putInt(at, MAGIC);
        target.put(at + 4, (byte) FileLayout.VERSION);
        target.put(at + 5, (byte) header.type.code());
        target.putShort(at + 6, (short) header.positionInBatch);
        target.putLong(at + 8, storageId.clusterId());
        target.putLong(at + 16, storageId.incarnation());
        target.putLong(at + 24, header.index);
        target.putLong(at + 32, header.term);
        target.putLong(at + 40, header.durableOrdinal);
        target.putInt(at + 48, storageId.group());
        target.putInt(at + 52, header.previousChain);
        target.putInt(at + 56, header.length);
        int crc = saltedCrc(target, at, header.offset, storageId, segmentNumber);
        target.putInt(at + CHECKSUM_OFFSET, crc);
        return crc;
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
        if (crc != saltedCrc(source, at, offset, storageId, segmentNumber)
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

    private static int saltedCrc(
            ByteBuffer bytes, int at, int offset, StorageId storageId, long segmentNumber) {
        int crc = FileLayout.crc(bytes, at, CHECKSUM_OFFSET);
        return FileLayout.saltedCrc(crc, storageId.incarnation(), segmentNumber, offset);
    }
}
