package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes the records of one batch and their identifiers, which {@link WalRecordHeader} and {@link
 * WalRecordIdentifier} decode.
 */
public final class WalRecordWriter {
    private final StorageId storageId;
    private final CRC32C checksum = new CRC32C();
    private long segmentNumber;
    private long durableOrdinal;
    private int chain;
    private int count;

    public WalRecordWriter(StorageId storageId) {
        this.storageId = storageId;
    }

    /** Starts a batch that follows the fsynced record with this ordinal and chained checksum. */
    public void begin(long segmentNumber, long durableOrdinal, int chain) {
        this.segmentNumber = segmentNumber;
        this.durableOrdinal = durableOrdinal;
        this.chain = chain;
        this.count = 0;
    }

    /** Appends a record, with its padding, that will be at {@code offset} of its file. */
    public void writeRecord(
            ByteBuffer to, int offset, WalRecordType type, long index, long term, Bytes payload) {
        int at = to.position();
        int end = at + WalRecordHeader.recordBytes(payload.size());
        to.putLong(end - Long.BYTES, 0) // The payload and its checksum leave the padding.
                .putInt(WalRecordHeader.MAGIC)
                .putInt(FileLayout.VERSION << 24 | type.code() << 16 | count++)
                .putLong(storageId.clusterId())
                .putLong(storageId.incarnation())
                .putLong(index)
                .putLong(term)
                .putLong(durableOrdinal)
                .putInt(storageId.group())
                .putInt(chain)
                .putInt(payload.size());
        int headerCrc = appendSaltedCrc(to, at, offset);
        payload.writeTo(to);
        int payloadCrc = FileLayout.crc(checksum, to, at + WalRecordHeader.BYTES, payload.size());
        to.putInt(payloadCrc).position(end);
        chain = FileLayout.chain(headerCrc, payloadCrc);
    }

    /** Appends the identifier of the last record, which will be at {@code slot} of its file. */
    void writeIdentifier(
            ByteBuffer to,
            int slot,
            int offset,
            WalRecordType type,
            long index,
            long term,
            int length) {
        int at = to.position();
        to.putLong(index)
                .putLong(term)
                .putInt(offset)
                .putInt((int) (durableOrdinal + count))
                .putInt(type.code() << 24 | length);
        appendSaltedCrc(to, at, slot);
    }

    private int appendSaltedCrc(ByteBuffer to, int from, int offset) {
        int crc = FileLayout.crc(checksum, to, from, to.position() - from);
        int salted = FileLayout.saltedCrc(crc, storageId.incarnation(), segmentNumber, offset);
        to.putInt(salted);
        return salted;
    }

    /** The number of records since {@link #begin}. */
    int count() {
        return count;
    }

    /** The chained checksum of the last record. */
    int chain() {
        return chain;
    }
}
