package io.jangada.node.internal.recovery;

import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordMetadata;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A record that recovery keeps.
 *
 * @param chain the chained checksum including this record
 * @param length the entry's payload size; 0 if the record is not an entry
 * @param header null if the record is corrupt
 * @param offset the record's offset in its segment
 * @param end the offset after it
 */
public record KeptRecord(
        long ordinal,
        WalRecordType type,
        long index,
        long term,
        int length,
        int chain,
        @Nullable WalRecordHeader header,
        int offset,
        int end)
        implements WalRecordMetadata {
    /** The chained checksum after a corrupt record. Any record may follow it. */
    static final int UNKNOWN_CHAIN = 0;

    static KeptRecord of(
            WalRecordMetadata found,
            WalRecordType type,
            int size,
            int chain,
            @Nullable WalRecordHeader header) {
        return new KeptRecord(
                found.ordinal(),
                type,
                found.index(),
                found.term(),
                size,
                chain,
                header,
                found.offset(),
                found.end());
    }

    /** Stands for a record that was lost together with its identifier. */
    static KeptRecord inferred(long ordinal, WalRecordType type, long index, long term, int at) {
        return new KeptRecord(ordinal, type, index, term, 0, UNKNOWN_CHAIN, null, at, at);
    }

    /** The payload to write when the record is copied into a new segment. */
    public Bytes payload(WalSegmentScan scan) throws IOException {
        if (header != null) {
            return scan.payload(header);
        }
        if (type != WalRecordType.FAULTY) {
            return Bytes.EMPTY;
        }
        return Bytes.copyOf(ByteBuffer.allocate(4).putInt(length).flip());
    }
}
