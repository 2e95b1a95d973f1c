package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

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

    /** Buffers that grow on demand are kept between two writes up to this size. */
    private static final int KEPT_BYTES_MAX = 2 * FileLayout.BLOCK;

    private final WalRecordWriter writer;
    private final int bytesMax;
    private final List<Span> spans = new ArrayList<>();
    private ByteBuffer records = ByteBuffer.allocate(0);
    private ByteBuffer identifiers = ByteBuffer.allocate(0);
    private WalSegment segment = new WalSegment(0, 0, 0);
    private long durableOrdinal;

    /** The last span, if the next entry may join it. */
    private @Nullable Span open;

    // The bytes of the records and of the identifiers, without the batch's padding.
    private int recordBytes;
    private int identifierBytes;

    /** Consecutive entries that the index takes as one run, or one record of another type. */
    private static final class Span {
        final WalRecordType type;
        final long first;
        final int offset;
        long last;
        long lastTerm;
        int end;

        Span(WalRecordType type, long first, int offset) {
            this.type = type;
            this.first = first;
            this.offset = offset;
        }
    }

    /** Creates a batch whose buffers grow on the heap. Only a sole record may exceed the limit. */
    public WalBatch(StorageId storageId, int bytesMax) {
        this.writer = new WalRecordWriter(storageId);
        this.bytesMax = bytesMax;
    }

    /** Switches to direct buffers of the full size, which saves a copy in each write. */
    void preallocate() {
        records = ByteBuffer.allocateDirect(bytesMax);
        identifiers = ByteBuffer.allocateDirect(16 * FileLayout.SECTOR);
    }

    /**
     * After a write, frees buffers that were not preallocated if they are large or the log is idle.
     */
    void trim(boolean idle) {
        if (idle || records.capacity() > KEPT_BYTES_MAX) {
            records = ByteBuffer.allocate(0);
            identifiers = ByteBuffer.allocate(0);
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
        writer.begin(next.number, lastDurable, previous);
        spans.clear();
        open = null;
        records.clear();
        identifiers.clear();
        recordBytes = 0;
        identifierBytes = 0;
    }

    /** Adds a record; returns false, and changes nothing, if it does not fit. */
    public boolean add(WalRecordType type, long index, long term, Bytes payload) {
        if (!makeRoom(WalRecordHeader.recordBytes(payload.size()))) {
            return false;
        }
        int offset = segment.recordsAt + recordBytes;
        int slot = segment.identifiersAt + identifierBytes;
        writer.writeRecord(records, offset, type, index, term, payload);
        writer.writeIdentifier(identifiers, slot, offset, type, index, term, payload.size());
        recordBytes = records.position();
        identifierBytes = identifiers.position();

        Span span = open;
        if (span == null
                || !type.isEntry()
                || index != span.last + 1
                || offset - span.offset >= WalEntryIndex.RUN_BYTES_MAX) {
            span = new Span(type, index, offset);
            spans.add(span);
            open = type.isEntry() ? span : null;
        }
        span.last = index;
        span.lastTerm = term;
        span.end = segment.recordsAt + recordBytes;
        return true;
    }

    /** Grows the buffers for one more record, unless that would exceed the batch or the segment. */
    private boolean makeRoom(int bytes) {
        int end = FileLayout.align(recordBytes + bytes, FileLayout.BLOCK);
        int identifierEnd =
                FileLayout.align(identifierBytes + WalRecordIdentifier.BYTES, FileLayout.SECTOR);
        if (segment.recordsAt + end > segment.bytes
                || segment.identifiersAt + identifierEnd > segment.recordsStart()
                || writer.count() == COUNT_MAX) {
            return false;
        }
        if (end > records.capacity()) {
            if (recordBytes > 0 && end > bytesMax) {
                return false;
            }
            records = grow(records, Math.max(end, Math.min(bytesMax, 2 * records.capacity())));
        }
        if (identifierEnd > identifiers.capacity()) {
            identifiers = grow(identifiers, Math.max(FileLayout.SECTOR, 2 * identifierBytes));
        }
        return true;
    }

    public boolean isEmpty() {
        return recordBytes == 0;
    }

    /** The ordinal of the last record. */
    public long lastOrdinal() {
        return durableOrdinal + writer.count();
    }

    public int chain() {
        return writer.chain();
    }

    /**
     * Ends the batch, and returns the buffers to write: records first, then identifiers. With this
     * order, a process crash between the two writes never leaves an identifier without its record,
     * so recovery finds nothing ambiguous. Call it again to repeat a failed write.
     */
    public List<Disk.Piece> pieces() {
        return List.of(
                padded(segment.recordsAt, records, recordBytes, FileLayout.BLOCK),
                padded(segment.identifiersAt, identifiers, identifierBytes, FileLayout.SECTOR));
    }

    private static Disk.Piece padded(int position, ByteBuffer buffer, int bytes, int unit) {
        int end = FileLayout.align(bytes, unit);
        return new Disk.Piece(
                position, buffer.clear().put(bytes, ZEROS, 0, end - bytes).limit(end));
    }

    /**
     * Called once the batch is durable: advances the segment's write offsets and indexes the
     * entries.
     */
    public void onWritten(WalEntryIndex entryIndex, WalSegmentBoundaries boundaries) {
        for (int i = 0; i < spans.size(); i++) {
            Span span = spans.get(i);
            entryIndex.add(segment.number, span.type, span.first, span.last, span.offset, span.end);
            boundaries.add(span.type, span.first, span.last, span.lastTerm);
        }
        segment.resumeAfter(
                segment.recordsAt + recordBytes, segment.identifiersAt + identifierBytes);
    }
}
