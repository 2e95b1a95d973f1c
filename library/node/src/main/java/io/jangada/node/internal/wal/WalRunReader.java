package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.internal.disk.StorageId;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the intact entries of a run in a segment that may be damaged. It steps over corrupt and
 * unreadable bytes, so an entry is lost only if its own record is.
 */
final class WalRunReader {
    private WalRunReader() {}

    /** Returns the headers of the run's intact entries, in the order of their indexes. */
    static List<WalRecordHeader> intactEntries(
            FileWindow window, WalEntryIndex.Run run, StorageId storageId) {
        List<WalRecordHeader> intact = new ArrayList<>();
        long next = run.first();
        int offset = run.offset();
        while (next <= run.last()
                && offset - run.offset() < WalEntryIndex.RUN_BYTES_MAX
                && offset + WalRecordHeader.BYTES <= window.limit) {
            WalRecordHeader header = WalRecordHeader.read(window, offset, storageId, run.number());
            if (header == null) {
                offset += 8; // A header is valid only at its own offset, so searching is safe.
                continue;
            }
            if (header.type().kind() != null
                    && header.index() >= next
                    && header.index() <= run.last()) {
                next = header.index() + 1;
                if (header.hasIntactPayload(window)) {
                    intact.add(header);
                }
            }
            offset = header.end();
        }
        return intact;
    }
}
