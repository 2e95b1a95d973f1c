package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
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
            int at = window.seek(offset, WalRecordHeader.BYTES);
            WalRecordHeader header =
                    WalRecordHeader.read(window.bytes(), at, offset, storageId, run.number());
            if (header == null) {
                offset += 8; // A header is valid only at its own offset, so searching is safe.
                continue;
            }
            if (header.type().kind() != null
                    && header.index() >= next
                    && header.index() <= run.last()) {
                next = header.index() + 1;
                if (hasIntactPayload(window, header)) {
                    intact.add(header);
                }
            }
            offset = header.end();
        }
        return intact;
    }

    static boolean hasIntactPayload(FileWindow window, WalRecordHeader header) {
        if (header.end() > window.limit) {
            return false;
        }
        int at = window.seek(header.payloadOffset(), header.length() + 4);
        ByteBuffer bytes = window.bytes();
        return FileLayout.crc(bytes, at, header.length()) == bytes.getInt(at + header.length());
    }

    /** Copies a payload. Call it directly after {@link #hasIntactPayload} has returned true. */
    static Bytes payload(FileWindow window, WalRecordHeader header) {
        int at = window.seek(header.payloadOffset(), header.length());
        return Bytes.copyOf(window.bytes().slice(at, header.length()));
    }
}
