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
 * Finds how much of a sparse segment recovery has to read, so that a host does not read gigabytes
 * of holes. It misses a record only if one fault has zeroed the identifiers from that record's on,
 * for {@link #IDENTIFIER_GAP_BYTES} or to their end, and another the {@link #GAP_BYTES} after the
 * last identified record.
 */
final class SparseSegmentExtent {
    private static final int GAP_BYTES = 32 << 10;
    private static final int IDENTIFIER_GAP_BYTES = 8 << 10;

    private SparseSegmentExtent() {}

    /** Returns a window on what was written, or on the whole segment when in doubt. */
    static FileWindow open(Disk disk, WalSegment segment, StorageId storageId) throws IOException {
        FileWindow window =
                FileWindow.tryOpen(disk, segment.file, IDENTIFIER_GAP_BYTES, /* uncached= */ false);
        FileWindow written =
                window == null || window.limit != segment.bytes
                        ? null
                        : findWritten(disk, segment, storageId, window);
        return written == null ? new FileWindow(disk, segment.file, segment.bytes) : written;
    }

    private static @Nullable FileWindow findWritten(
            Disk disk, WalSegment segment, StorageId storageId, FileWindow window)
            throws IOException {
        WalRecordIdentifier last = null;
        int identifiersEnd = FileLayout.BLOCK;
        for (int slot = nextIdentifier(window, segment, identifiersEnd);
                slot >= 0;
                slot = nextIdentifier(window, segment, identifiersEnd)) {
            last =
                    WalRecordIdentifier.read(
                            window.slice(slot, WalRecordIdentifier.BYTES),
                            0,
                            slot,
                            storageId,
                            segment.number,
                            0);
            if (last == null) {
                return null;
            }
            identifiersEnd = slot + WalRecordIdentifier.BYTES;
        }
        if (last != null
                && WalRecordHeader.read(window, last.offset(), storageId, segment.number) == null) {
            return null;
        }
        int end = last == null ? segment.recordsStart() : last.end();
        int gapEnd = Math.min(segment.bytes, FileLayout.align(end, FileLayout.BLOCK) + GAP_BYTES);
        // In one read. The kernel takes several for a scan, and fills its cache with the hole.
        if (end < gapEnd) {
            window.seek(end, gapEnd - end);
        }
        if (nextSlot(window, end, gapEnd) < gapEnd || window.nextUnreadable(0) >= 0) {
            return null;
        }
        // A blank segment needs no second reading.
        return new FileWindow(disk, segment.file, last == null ? FileLayout.BLOCK : gapEnd)
                .withHole(identifiersEnd, segment.recordsStart());
    }

    /** The offset of the next slot that is in use, or -1 after a gap. */
    private static int nextIdentifier(FileWindow window, WalSegment segment, int from) {
        int gapEnd =
                Math.min(
                        segment.recordsStart(),
                        FileLayout.align(from, FileLayout.BLOCK) + IDENTIFIER_GAP_BYTES);
        int slot = nextSlot(window, from, gapEnd);
        return slot < gapEnd ? slot : -1;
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
