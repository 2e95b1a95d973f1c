package io.jangada.node.internal.recovery;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.internal.wal.ChainPosition;
import io.jangada.node.internal.wal.WalBatch;
import io.jangada.node.internal.wal.WalEntryIndex;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordIdentifier;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.node.internal.wal.WalSegment;
import io.jangada.node.internal.wal.WalSegmentBoundaries;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Bytes;
import io.jangada.raft.Check;

import java.io.IOException;
import java.util.List;

/**
 * Writes the new segment that recovery starts: a MARK record, and a copy of the records that are
 * not known to have been fsynced. Reading such records back proves nothing, because after a failed
 * fsync the page cache may hold data that the disk does not. The segment gets its final name once
 * it is durable, and then supersedes all older records with the same ordinals.
 */
public final class RecoveryTailWriter {
    public static final String TMP_FILE = "tail.tmp";

    private final Target target;
    private final WalBatch batch;

    private RecoveryTailWriter(Target target) {
        this.target = target;
        this.batch = new WalBatch(target.storageId, target.batchBytes);
    }

    /** Where to write. The temporary file already holds the header of {@code segment}. */
    public record Target(
            Disk disk,
            StorageId storageId,
            WalEntryIndex entryIndex,
            WalSegmentBoundaries boundaries,
            WalSegment segment,
            int batchBytes) {}

    /** One record to be written. */
    public record TailRecord(WalRecordType type, long index, long term, Bytes payload) {}

    /** Returns a segment with this {@code number} that is large enough for {@code items}. */
    public static WalSegment segmentFor(long number, Limits limits, List<TailRecord> items) {
        long bytes = 0;
        for (TailRecord item : items) {
            bytes += WalRecordHeader.recordBytes(item.payload().size());
        }
        // Two consecutive batches together exceed the batch limit, which bounds their number.
        long batches = 1 + 2 * bytes / limits.batchBytesMax() + items.size() / 1000;
        long records = bytes + batches * FileLayout.BLOCK & -FileLayout.BLOCK;
        long identifierSpace =
                items.size() * (long) WalRecordIdentifier.BYTES + batches * FileLayout.SECTOR;
        long room = limits.segmentBytes() - limits.identifierBytes() - FileLayout.BLOCK;
        if (records <= room && identifierSpace <= limits.identifierBytes()) {
            return new WalSegment(
                    number, (int) limits.segmentBytes(), (int) limits.identifierBytes());
        }
        long identifierBytes = limits.identifierBytes() + (identifierSpace & -FileLayout.BLOCK);
        long fileBytes = limits.segmentBytes() + identifierBytes + records;
        Check.that(
                fileBytes < Integer.MAX_VALUE,
                "the records to rewrite need a segment of 2 GiB or more");
        return new WalSegment(number, (int) fileBytes, (int) identifierBytes);
    }

    /**
     * Writes {@code items} after {@code before}, fsyncs and renames the segment, and returns the
     * new end of the log.
     */
    public static ChainPosition write(Target target, ChainPosition before, List<TailRecord> items)
            throws IOException {
        return new RecoveryTailWriter(target).write(before, items);
    }

    private ChainPosition write(ChainPosition before, List<TailRecord> items) throws IOException {
        batch.begin(target.segment, before.ordinal(), before.chain());
        for (TailRecord item : items) {
            if (!batch.add(item.type(), item.index(), item.term(), item.payload())) {
                flush();
                batch.begin(target.segment, batch.lastOrdinal(), batch.chain());
                Check.that(
                        batch.add(item.type(), item.index(), item.term(), item.payload()),
                        "the records to rewrite do not fit into the segment that was sized for"
                                + " them");
            }
        }
        flush();
        target.disk.force(TMP_FILE);
        target.disk.rename(TMP_FILE, target.segment.file);
        target.disk.forceDirectory();
        return new ChainPosition(batch.lastOrdinal(), batch.chain());
    }

    private void flush() throws IOException {
        for (Disk.Piece piece : batch.pieces()) {
            target.disk.write(TMP_FILE, piece.position(), piece.bytes());
        }
        batch.onWritten(target.entryIndex, target.boundaries);
    }
}
