package io.jangada.node.internal.recovery;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordIdentifier;
import io.jangada.node.internal.wal.WalSegment;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Works out the layout of a segment whose header is corrupt. The salted checksums of its records
 * prove that the file is this member's, and has the right number.
 */
final class SegmentGeometry {
    private SegmentGeometry() {}

    /** Returns null if the file shows neither a record nor that it was never used. */
    static @Nullable WalSegment infer(Disk disk, long number, StorageId storageId)
            throws IOException {
        FileWindow window = new FileWindow(disk, FileLayout.segmentFile(number), Integer.MAX_VALUE);
        if (window.limit < 3 * FileLayout.BLOCK) {
            return null;
        }
        int recordsStart = findRecordsStart(window, number, storageId);
        if (recordsStart > 0) {
            return new WalSegment(number, window.limit, recordsStart - FileLayout.BLOCK);
        }
        // A file of nothing but zeros may have lost its records together with its header.
        int at = window.seek(0, FileLayout.BLOCK);
        boolean hadHeader =
                window.nextUnreadable(0) == 0
                        || WalSegmentScan.firstNonZero(window.bytes(), at, at + FileLayout.BLOCK)
                                < at + FileLayout.BLOCK;
        WalSegment unused = new WalSegment(number, window.limit, FileLayout.BLOCK);
        return hadHeader
                        && window.limit % FileLayout.BLOCK == 0
                        && WalSegmentScan.isBlank(disk, unused, window)
                ? unused
                : null;
    }

    private static int findRecordsStart(FileWindow window, long number, StorageId storageId) {
        int at = window.seek(FileLayout.BLOCK, WalRecordIdentifier.BYTES);
        WalRecordIdentifier first =
                WalRecordIdentifier.read(
                        window.bytes(), at, FileLayout.BLOCK, storageId, number, 0);
        if (first != null) {
            return first.offset();
        }
        for (int offset = 2 * FileLayout.BLOCK;
                offset <= window.limit - WalRecordHeader.BYTES;
                offset += FileLayout.BLOCK) {
            if (WalRecordHeader.read(window, offset, storageId, number) != null) {
                return offset;
            }
        }
        return 0;
    }
}
