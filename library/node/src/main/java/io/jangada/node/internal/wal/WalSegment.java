package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.MetadataBlock;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Limits;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * One segment file of the write-ahead log: its geometry and write offsets. Owned by the thread that
 * appends to it; others may read its usage.
 */
public final class WalSegment {
    public final long number;
    public final String file;
    public final int bytes;
    final int identifierBytes;
    private final int recordsStart;

    /** Where the next batch's records and identifiers go. */
    volatile int recordsAt;

    volatile int identifiersAt = FileLayout.BLOCK;

    public WalSegment(long number, Limits limits) {
        this(number, (int) limits.segmentBytes(), (int) limits.identifierBytes());
    }

    public WalSegment(long number, int bytes, int identifierBytes) {
        this(FileLayout.segmentFile(number), number, bytes, identifierBytes);
    }

    /** A segment whose file may have been renamed. */
    public WalSegment(String file, long number, int bytes, int identifierBytes) {
        this.number = number;
        this.file = file;
        this.bytes = bytes;
        this.identifierBytes = identifierBytes;
        this.recordsStart = FileLayout.BLOCK + identifierBytes;
        this.recordsAt = recordsStart;
    }

    public boolean hasSameGeometry(WalSegment other) {
        return bytes == other.bytes && identifierBytes == other.identifierBytes;
    }

    public int recordsStart() {
        return recordsStart;
    }

    /** Places the next batch after the records and identifiers that end at these offsets. */
    public void resumeAfter(int recordsEnd, int identifiersEnd) {
        recordsAt = FileLayout.align(recordsEnd, FileLayout.BLOCK);
        identifiersAt = FileLayout.align(identifiersEnd, FileLayout.SECTOR);
    }

    /** Whether less than a quarter of the room for records or for identifiers is left. */
    boolean isNearlyFull() {
        return bytes - recordsAt < (bytes - recordsStart()) / 4
                || recordsStart() - identifiersAt < identifierBytes / 4;
    }

    /** The disk bytes in use. */
    long usedBytes() {
        return (long) recordsAt - recordsStart() + identifiersAt;
    }

    /**
     * Creates the segment under the temporary name {@code temporary}, zero-filled except for its
     * header, and fsyncs it.
     */
    public void create(Disk disk, String temporary, StorageId storageId) throws IOException {
        disk.create(temporary, bytes);
        ByteBuffer body = ByteBuffer.allocate(8).putInt(bytes).putInt(identifierBytes).flip();
        MetadataBlock header =
                new MetadataBlock(
                        MetadataBlock.Kind.SEGMENT, FileLayout.VERSION, 0, storageId, number, body);
        disk.write(temporary, 0, header.encode(0));
        disk.force(temporary);
    }
}
