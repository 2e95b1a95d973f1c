package io.jangada.node.internal.recovery;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.MetadataBlock;
import io.jangada.node.internal.disk.RecoveryException;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;

import java.io.IOException;
import java.util.function.ObjLongConsumer;

/**
 * Reads the command entries of a stopped member's log. Segments also hold entries that were
 * truncated later; index and term tell them from those of the log (Raft thesis §3.5).
 */
public final class WalCommandScanner {
    private WalCommandScanner() {}

    public static void scan(
            Disk disk, StorageId storageId, Entries log, ObjLongConsumer<Payload> entries)
            throws IOException, RecoveryException, MetadataBlock.NewerFormatException {
        for (String file : disk.list()) {
            Long number = FileLayout.segmentNumber(file);
            if (number == null) {
                continue;
            }
            // Only identifiers need a nearby ordinal, and they are not used here.
            WalSegmentScan scan = WalSegmentScan.read(disk, file, number, storageId, 1);
            for (WalSegmentScan.ScannedRecord record : scan.records) {
                WalRecordHeader header = record.header();
                if (record.intact() && isCommandOf(log, header)) {
                    Payload payload = new Payload(Payload.Kind.COMMAND, scan.payload(header));
                    entries.accept(payload, header.index());
                }
            }
        }
    }

    private static boolean isCommandOf(Entries log, WalRecordHeader header) {
        return header.type() == WalRecordType.COMMAND
                && header.index() >= log.first()
                && header.index() <= log.last()
                && header.term() == log.term(header.index());
    }
}
