package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.StorageId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * A 32-byte copy of a log record's metadata, stored far from the record, so that recovery can tell
 * which entry a corrupt record held.
 *
 * @param slot offset of the identifier in its file
 * @param offset offset of the record
 * @param length the record's payload length in bytes
 */
public record WalRecordIdentifier(
        int slot, long ordinal, WalRecordType type, long index, long term, int offset, int length)
        implements WalRecordMetadata {
    public static final int BYTES = 32;
    private static final int CHECKSUM_OFFSET = 28;

    /**
     * Decodes the identifier at {@code at} in {@code source}, which was read from file offset
     * {@code slot}; returns null if it is invalid.
     *
     * @param near an ordinal less than 2^31 from the stored one, of which only the low 32 bits are
     *     on disk
     */
    public static @Nullable WalRecordIdentifier read(
            ByteBuffer source,
            int at,
            int slot,
            StorageId storageId,
            long segmentNumber,
            long near) {
        int crc = FileLayout.crc(source, at, CHECKSUM_OFFSET);
        if (source.getInt(at + CHECKSUM_OFFSET)
                != FileLayout.saltedCrc(crc, storageId.incarnation(), segmentNumber, slot)) {
            return null;
        }
        WalRecordType type = WalRecordType.of(source.get(at + 24));
        if (type == null) {
            return null;
        }
        return new WalRecordIdentifier(
                slot,
                near + (source.getInt(at + 20) - (int) near),
                type,
                source.getLong(at),
                source.getLong(at + 8),
                source.getInt(at + 16),
                source.getInt(at + 24) & 0xffffff);
    }

    public boolean describes(WalRecordHeader header) {
        return offset == header.offset()
                && type == header.type()
                && index == header.index()
                && term == header.term()
                && length == header.length();
    }
}
