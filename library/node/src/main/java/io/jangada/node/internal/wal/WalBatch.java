package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes consecutive log records and their identifiers for one disk write. The buffers are reused,
 * so only one batch can be in flight at a time.
 */
public final class WalBatch {
    private static final byte[] ZEROS = new byte[FileLayout.BLOCK];

    /** A record header stores the position in the batch in 16 bits. */
    private static final int COUNT_MAX = 60_000;

    /** Buffers that grow on demand are kept between two writes up to this size. */
    private static final int KEPT_BYTES_MAX = 2 * FileLayout.BLOCK;

    private final StorageId storageId;
    private final int bytesMax;
    private final CRC32C checksum = new CRC32C();
    private ByteBuffer records = ByteBuffer.allocate(0);
    private ByteBuffer identifiers = ByteBuffer.allocate(0);
    private WalSegment segment = new WalSegment(0, 0, 0);
    private long durableOrdinal;
    private int chain;
    private List<WalRecordHeader> headers = new ArrayList<>();

    /** Creates a batch whose buffers grow on the heap. Only a sole record may exceed the limit. */
    public WalBatch(StorageId storageId, int bytesMax) {
        this.storageId = storageId;
        this.bytesMax = bytesMax;
    }

    /** Switches to direct buffers of the full size, which saves a copy in each write. */
    void preallocate() {
        records = ByteBuffer.allocateDirect(bytesMax);
        identifiers = ByteBuffer.allocateDirect(16 * FileLayout.SECTOR);
    }

    /**
     * After a write, frees the buffers that grew on demand if they are large or the log is idle.
     */
    void trim(boolean idle) {
        if (!records.isDirect() && (idle || records.capacity() > KEPT_BYTES_MAX)) {
            records = ByteBuffer.allocate(0);
            identifiers = ByteBuffer.allocate(0);
            headers = new ArrayList<>();
        }
    }

    private static ByteBuffer grow(ByteBuffer old, int bytes) {
        return (old.isDirect() ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes))
                .put(old.flip());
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
        chain = header.write(records, payload, storageId, segment.number, checksum);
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
            if (count > 0 && end > bytesMax) {
                return false;
            }
            records = grow(records, Math.max(end, Math.min(bytesMax, 2 * records.capacity())));
        }
        return true;
    }

    private void addIdentifier(WalRecordHeader header) {
        int at = identifiers.position();
        if (at == identifiers.capacity()) {
            identifiers = grow(identifiers, Math.max(FileLayout.SECTOR, 2 * at));
        }
        int slot = segment.identifiersAt + at;
        WalRecordIdentifier.write(
                identifiers, at, slot, header, storageId, segment.number, checksum);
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
