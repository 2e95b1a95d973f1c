package io.jangada.node.internal.recovery;

import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordIdentifier;
import io.jangada.node.internal.wal.WalRecordType;

import org.jspecify.annotations.Nullable;

/**
 * The type, index, term and location of a log record that may be corrupt, taken from its header or,
 * failing that, from its identifier.
 */
record WalRecordMetadata(WalRecordType type, long index, long term, int length, int offset) {
    static @Nullable WalRecordMetadata of(WalSegmentScan scan, long ordinal) {
        WalSegmentScan.ScannedRecord found = scan.find(ordinal);
        if (found != null) {
            WalRecordHeader header = found.header();
            return new WalRecordMetadata(
                    header.type(), header.index(), header.term(), header.length(), header.offset());
        }
        WalRecordIdentifier identifier = scan.identifier(ordinal);
        return identifier == null
                ? null
                : new WalRecordMetadata(
                        identifier.type(),
                        identifier.index(),
                        identifier.term(),
                        identifier.length(),
                        identifier.offset());
    }

    int end() {
        return offset + WalRecordHeader.recordBytes(length);
    }

    /** The offset of a record or, if that is unknown, the end of the record before it. */
    static int offset(WalSegmentScan scan, long ordinal) {
        WalRecordMetadata metadata = of(scan, ordinal);
        if (metadata != null) {
            return metadata.offset;
        }
        WalRecordMetadata before = of(scan, ordinal - 1);
        return before != null ? before.end() : scan.segment.recordsStart();
    }
}
