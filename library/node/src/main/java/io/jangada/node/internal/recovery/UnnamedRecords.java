package io.jangada.node.internal.recovery;

import io.jangada.node.internal.wal.WalRecordMetadata;
import io.jangada.node.internal.wal.WalRecordType;

import org.jspecify.annotations.Nullable;

/**
 * Records that were lost together with their identifiers, and the entries that they must have held.
 *
 * <p>If the entries before and after them have the same term, one leader created both and all
 * between, in that term (Raft thesis §3.5). Otherwise the lost terms are unknown.
 *
 * @param nextOrdinal the ordinal of the first entry after them
 * @param lastIndex the index of the last entry that they held; the log's last index if none
 */
record UnnamedRecords(long nextOrdinal, long lastIndex) {
    /**
     * Works out what the records from {@code ordinal} on held; returns null if that is impossible.
     *
     * @param provenOrdinal the last ordinal that is certainly kept
     * @param index the index of the entry before them
     * @param term its term
     */
    static @Nullable UnnamedRecords infer(
            WalSegmentScan scan, long ordinal, long provenOrdinal, long index, long term) {
        long unnamed = 0;
        for (long next = ordinal; next <= Math.min(provenOrdinal, scan.lastOrdinal()); next++) {
            WalRecordMetadata record = scan.metadata(next);
            if (record == null) {
                unnamed++;
            } else if (record.type() != WalRecordType.MARK) {
                long between = record.index() - index - 1;
                boolean continues =
                        record.type().isEntry()
                                && record.term() == term
                                && between >= 0
                                && between <= unnamed;
                return continues ? new UnnamedRecords(next, record.index() - 1) : null;
            }
        }
        return null;
    }
}
