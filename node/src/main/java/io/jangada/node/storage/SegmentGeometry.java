package io.jangada.node.storage;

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
        FileWindow window = new FileWindow(disk, WalLayout.segmentFile(number), Integer.MAX_VALUE);
        if (window.limit < 3 * WalLayout.BLOCK) {
            return null;
        }
        int recordsStart = findRecordsStart(window, number, storageId);
        if (recordsStart > 0) {
            return new WalSegment(number, window.limit, recordsStart - WalLayout.BLOCK);
        }
        // A file of nothing but zeros may have lost its records together with its header.
        int at = window.seek(0, WalLayout.BLOCK);
        boolean hadHeader =
                window.nextUnreadable(0) == 0
                        || WalSegmentScan.firstNonZero(window.bytes(), at, at + WalLayout.BLOCK)
                                < at + WalLayout.BLOCK;
        WalSegment unused = new WalSegment(number, window.limit, WalLayout.BLOCK);
        return hadHeader
                        && window.limit % WalLayout.BLOCK == 0
                        && WalSegmentScan.isBlank(disk, unused, window)
                ? unused
                : null;
    }

    private static int findRecordsStart(FileWindow window, long number, StorageId storageId) {
        int at = window.seek(WalLayout.BLOCK, WalRecordIdentifier.BYTES);
        WalRecordIdentifier first =
                WalRecordIdentifier.read(window.bytes(), at, WalLayout.BLOCK, storageId, number, 0);
        if (first != null) {
            return first.offset();
        }
        for (int offset = 2 * WalLayout.BLOCK;
                offset <= window.limit - WalRecordHeader.BYTES;
                offset += WalLayout.BLOCK) {
            at = window.seek(offset, WalRecordHeader.BYTES);
            if (WalRecordHeader.read(window.bytes(), at, offset, storageId, number) != null) {
                return offset;
            }
        }
        return 0;
    }
}
