package io.jangada.node.internal.recovery;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.wal.WalAppender;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordMetadata;

/**
 * Tells a torn write from other corruption. A power failure during a write leaves some sectors with
 * their old contents, which are zeros: segments are zero-filled before use, and no two writes share
 * a sector (R11, R12).
 *
 * <p>A disk that loses an fsynced sector can look the same. The result therefore applies only to a
 * batch with no proof of an fsync, and {@link WalAppender} writes that proof soon after each batch.
 */
final class TornWriteDetector {
    private TornWriteDetector() {}

    /** Whether the corrupt record {@code ordinal} looks torn. Returns false when in doubt. */
    static boolean isTorn(WalSegmentScan scan, long ordinal) {
        WalRecordMetadata metadata = scan.metadata(ordinal);
        if (metadata == null) {
            return isTornWithoutMetadata(scan, scan.offsetOf(ordinal));
        }
        for (int at = metadata.offset() & -FileLayout.SECTOR;
                at < metadata.end();
                at += FileLayout.SECTOR) {
            if (scan.isZeroSector(at)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The test for a record with neither header nor identifier, given the end of the record before
     * it.
     */
    private static boolean isTornWithoutMetadata(WalSegmentScan scan, int previousEnd) {
        int sector = FileLayout.align(previousEnd, FileLayout.SECTOR);
        int batch = FileLayout.align(previousEnd, FileLayout.BLOCK);
        if (previousEnd == sector) {
            return scan.isZeroSector(sector) && scan.isZeroSector(batch);
        }
        // This sector was written, so a header that starts in it would have left its magic number.
        return scan.isZero(previousEnd)
                ? scan.isZeroSector(batch)
                : previousEnd + WalRecordHeader.BYTES > sector && scan.isZeroSector(sector);
    }
}
