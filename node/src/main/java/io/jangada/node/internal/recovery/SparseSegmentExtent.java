package io.jangada.node.internal.recovery;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordIdentifier;
import io.jangada.node.internal.wal.WalSegment;
import io.jangada.node.storage.Disk;

/**
 * Finds how much of a sparse segment recovery has to read, so that a host does not read gigabytes
 * of holes. It misses a record only if the identifiers of that and all later records are lost, and
 * another fault has zeroed the {@link #GAP_BYTES} after the last identified record.
 */
final class SparseSegmentExtent {
    private static final int GAP_BYTES = 32 << 10;

    private SparseSegmentExtent() {}

    /** Returns the bytes to read from the start of the file: all of them when in doubt. */
    static int find(Disk disk, WalSegment segment, StorageId storageId) {
        FileWindow window =
                FileWindow.tryOpen(disk, segment.file, GAP_BYTES, /* uncached= */ false);
        if (window == null || window.limit != segment.bytes) {
            return segment.bytes;
        }
        WalRecordIdentifier last = null;
        int slot = nextSlot(window, FileLayout.BLOCK, segment.recordsStart());
        while (slot < segment.recordsStart()) {
            last =
                    WalRecordIdentifier.read(
                            window.slice(slot, WalRecordIdentifier.BYTES),
                            0,
                            slot,
                            storageId,
                            segment.number,
                            0);
            if (last == null) {
                return segment.bytes;
            }

            slot = nextSlot(window, slot + WalRecordIdentifier.BYTES, segment.recordsStart());
        }
        if (last != null
                && WalRecordHeader.read(window, last.offset(), storageId, segment.number) == null) {
            return segment.bytes;
        }
        int end = last == null ? segment.recordsStart() : last.end();
        int gapEnd = Math.min(segment.bytes, FileLayout.align(end, FileLayout.BLOCK) + GAP_BYTES);
        if (nextSlot(window, end, gapEnd) < gapEnd || window.nextUnreadable(0) >= 0) {
            return segment.bytes;
        }
        // A blank segment needs no second reading.
        return last == null ? FileLayout.BLOCK : gapEnd;
    }

    /** The offset of the first slot that is not all zeros, or {@code to}, which starts a block. */
    private static int nextSlot(FileWindow window, int from, int to) {
        int at = from;
        while (at < to) {
            int length = FileLayout.BLOCK - at % FileLayout.BLOCK;
            int zeros = WalSegmentScan.firstNonZero(window.slice(at, length), 0, length);
            if (zeros < length) {
                return at + (zeros & -WalRecordIdentifier.BYTES);
            }
            at += length;
        }
        return to;
    }
}
