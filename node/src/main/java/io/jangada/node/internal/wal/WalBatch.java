package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes consecutive log records and their identifiers for one disk write. The buffers are reused,
 * so only one batch can be in flight at a time.
 */
public final class WalBatch {
    private static final byte[] ZEROS = new byte[FileLayout.BLOCK];

    /** A record header stores the position in the batch in 16 bits. */
    private static final int COUNT_MAX = 60_000;

    private final StorageId storageId;
    private ByteBuffer records;
    private ByteBuffer identifiers = ByteBuffer.allocateDirect(16 * FileLayout.SECTOR);
    private WalSegment segment = new WalSegment(0, 0, 0);
    private long durableOrdinal;
    private int chain;
    private final List<WalRecordHeader> headers = new ArrayList<>();

    public WalBatch(StorageId storageId, int bytes) {
        this.storageId = storageId;
        this.records = ByteBuffer.allocateDirect(bytes);
    }

    /** Starts an empty batch at the current end of segment {@code next}. */
    public void begin(WalSegment next, long lastDurable, int previous) {
        segment = next;
        durableOrdinal = lastDurable;
        chain = previous;
        headers.clear();
        records.clear();
        identifiers.clear();
    }

    /** Adds a record; returns false, and changes nothing, if it does not fit. */
    public boolean add(WalRecordType type, long index, long term, Bytes payload) {
        int total = WalRecordHeader.recordBytes(payload.size());
        if (!fits(total)) {
            return false;
        }
        int at = records.position();
        int offset = segment.recordsAt + at;
        int count = headers.size();
        WalRecordHeader header =
                new WalRecordHeader(
                        offset, type, count, index, term, durableOrdinal, chain, payload.size(), 0);
        chain = header.write(records, payload, storageId, segment.number);
        padWithZeros(records, at + total);
        addIdentifier(header);
        headers.add(header);
        return true;
    }

    private boolean fits(int total) {
        int count = headers.size();
        int end = FileLayout.align(records.position() + total, FileLayout.BLOCK);
        int identifierEnd =
                FileLayout.align((count + 1) * WalRecordIdentifier.BYTES, FileLayout.SECTOR);
        if (segment.recordsAt + end > segment.bytes
                || segment.identifiersAt + identifierEnd > segment.recordsStart()
                || count == COUNT_MAX) {
            return false;
        }
        if (end > records.capacity()) {
            if (count > 0) {
                return false;
            }
            records = ByteBuffer.allocateDirect(end);
        }
        return true;
    }

    private void addIdentifier(WalRecordHeader header) {
        int at = identifiers.position();
        if (at == identifiers.capacity()) {
            identifiers = ByteBuffer.allocateDirect(2 * at).put(identifiers.flip());
        }
        int slot = segment.identifiersAt + at;
        WalRecordIdentifier.write(identifiers, at, slot, header, storageId, segment.number);
        identifiers.position(at + WalRecordIdentifier.BYTES);
    }

    public boolean isEmpty() {
        return headers.isEmpty();
    }

    /** The ordinal of the last record. */
    public long lastOrdinal() {
        return durableOrdinal + headers.size();
    }

    public int chain() {
        return chain;
    }

    /**
     * Returns the buffers to write: records first, then identifiers, both padded with zeros. With
     * this order, a process crash between the two writes never leaves an identifier without its
     * record, so recovery finds nothing ambiguous.
     */
    public List<Disk.Piece> pieces() {
        padWithZeros(records, FileLayout.align(records.position(), FileLayout.BLOCK));
        padWithZeros(identifiers, FileLayout.align(identifiers.position(), FileLayout.SECTOR));
        return List.of(
                new Disk.Piece(segment.recordsAt, records.flip()),
                new Disk.Piece(segment.identifiersAt, identifiers.flip()));
    }

    /**
     * Called once the batch is durable: advances the segment's write offsets and indexes the
     * entries.
     */
    public void onWritten(WalEntryIndex entryIndex, WalSegmentBoundaries boundaries) {
        entryIndex.addRecords(segment.number, headers);
        boundaries.addRecords(headers);
        segment.identifiersAt += identifiers.limit();
        segment.recordsAt += records.limit();
    }

    private static void padWithZeros(ByteBuffer buffer, int to) {
        while (buffer.position() < to) {
            buffer.put(ZEROS, 0, Math.min(ZEROS.length, to - buffer.position()));
        }
    }
}
