package io.jangada.node.internal.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.zip.CRC32;

final class WalBatchTest {
    private final WalSegment segment = new WalSegment(5, 1 << 20, 64 << 10);
    private final WalBatch batch = new WalBatch(new StorageId(11, 12, 13), 256 << 10);
    private final WalEntryIndex index = new WalEntryIndex();
    private final WalSegmentBoundaries boundaries = new WalSegmentBoundaries(WalBase.NONE);

    private void addEntries(long first, long last, int bytes) {
        for (long entry = first; entry <= last; entry++) {
            assertThat(batch.add(WalRecordType.COMMAND, entry, 3, Bytes.utf8("x".repeat(bytes))))
                    .isTrue();
        }
    }

    private long writeAndSum() {
        CRC32 sum = new CRC32();
        for (Disk.Piece piece : batch.pieces()) {
            sum.update(Bytes.utf8(piece.position() + ":").buffer());
            sum.update(piece.bytes());
        }
        return sum.getValue();
    }

    /** The second batch finds the first one's bytes in the buffers, where its padding belongs. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesTheBytesOfRelease080(boolean preallocated) {
        if (preallocated) {
            batch.preallocate();
        }
        batch.begin(segment, 100, 7);
        addEntries(1, 40, 999);
        assertThat(writeAndSum()).isEqualTo(3905745563L);
        batch.onWritten(index, boundaries);

        batch.begin(segment, batch.lastOrdinal(), batch.chain());
        batch.add(WalRecordType.TRUNCATE, 30, 0, Bytes.EMPTY);
        for (int bytes = 0; bytes < 9; bytes++) {
            addEntries(31 + bytes, 31 + bytes, bytes);
        }
        assertThat(writeAndSum()).isEqualTo(1810279893L);
        assertThat(writeAndSum()).as("a repeated write").isEqualTo(1810279893L);
    }

    @Test
    void indexesRunsThatEndAtTheirLimitAndAtATruncation() {
        batch.begin(segment, 0, 0);
        addEntries(1, 40, 1024 - WalRecordHeader.BYTES - Integer.BYTES);
        batch.add(WalRecordType.TRUNCATE, 20, 0, Bytes.EMPTY);
        addEntries(21, 22, 10);
        batch.onWritten(index, boundaries);

        int start = segment.recordsStart();
        assertThat(index.runs(1, 10))
                .containsExactly(
                        new WalEntryIndex.Run(1, 16, 5, start),
                        new WalEntryIndex.Run(17, 20, 5, start + (16 << 10)),
                        new WalEntryIndex.Run(21, 22, 5, start + (40 << 10) + 72));
        assertThat(index.bytesBetween(0, 16)).isEqualTo(16 * (1024 + WalRecordIdentifier.BYTES));
    }
}
