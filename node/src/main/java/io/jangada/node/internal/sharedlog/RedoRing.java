package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.storage.Disk;
import io.jangada.raft.Check;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The layout of the file {@code redo}: two copies of a ring of blocks. Block numbers only rise. A
 * record's <em>log sequence number</em> (LSN) is that of its batch plus its offset in the batch.
 *
 * @param blocks the number of blocks in one copy
 */
record RedoRing(int blocks) {
    static final String FILE = "redo";
    static final int CAPACITY_BYTES_MAX = 512 << 20;
    static final int BLOCK_BYTES = FileLayout.BLOCK;
    private static final int HEADER_BYTES = 16;
    private static final int CHECKSUM_OFFSET = BLOCK_BYTES - 4;
    static final int PAYLOAD_BYTES = CHECKSUM_OFFSET - HEADER_BYTES;

    /** An intact block, whose batch starts at block {@code first}. */
    record Block(long number, long first, int batchBytes, ByteBuffer payload) {
        /** Returns null if the block is corrupt or was never written. */
        static @Nullable Block decode(ByteBuffer bytes) {
            long number = bytes.getLong(0);
            if (number == 0
                    || bytes.getInt(CHECKSUM_OFFSET) != FileLayout.crc(bytes, 0, CHECKSUM_OFFSET)) {
                return null;
            }
            return new Block(
                    number,
                    number - bytes.getInt(8),
                    bytes.getInt(12),
                    bytes.slice(HEADER_BYTES, PAYLOAD_BYTES));
        }
    }

    static RedoRing ofCapacity(int capacityBytes) {
        Check.that(
                capacityBytes % BLOCK_BYTES == 0
                        && capacityBytes >= 32 << 10
                        && capacityBytes <= CAPACITY_BYTES_MAX,
                "capacityBytes must be a multiple of 4096 from 32 KiB to 512 MiB, was "
                        + capacityBytes);
        return new RedoRing(capacityBytes / BLOCK_BYTES);
    }

    /** Atomically replaces the file with an empty one. */
    void create(Disk disk) throws IOException {
        String temporary = FILE + ".tmp";
        disk.create(temporary, sizeBytes());
        ByteBuffer trailer = ByteBuffer.allocate(BLOCK_BYTES).putLong(0, 1);
        trailer.putInt(CHECKSUM_OFFSET, FileLayout.crc(trailer, 0, CHECKSUM_OFFSET));
        for (int at = 2 * capacityBytes(); at < sizeBytes(); at += BLOCK_BYTES) {
            disk.write(temporary, at, trailer.clear());
        }
        disk.force(temporary);
        disk.rename(temporary, FILE);
        disk.forceDirectory();
    }

    static IOException refusal(String what) {
        return new IOException(
                "the shared log is damaged: "
                        + what
                        + ". Any group may have lost acknowledged writes; replace this host's"
                        + " replicas from their peers or from backups");
    }

    static long lsn(long block) {
        return block * BLOCK_BYTES;
    }

    static int blocksFor(int batchBytes) {
        return Math.ceilDiv(batchBytes, PAYLOAD_BYTES);
    }

    /** Two empty blocks follow the copies, and tell an unused file from one that was wiped. */
    int sizeBytes() {
        return 2 * (capacityBytes() + BLOCK_BYTES);
    }

    int capacityBytes() {
        return blocks * BLOCK_BYTES;
    }

    /** A checkpoint is due when half of the ring is used, so such a record never waits for ever. */
    int recordBytesMax() {
        return blocks / 2 * PAYLOAD_BYTES;
    }

    /** The limit on what the records in the ring take in the groups' files, with their padding. */
    long fileBytesMax() {
        return 4L * capacityBytes();
    }

    int offset(long block, int copy) {
        return copy * capacityBytes() + (int) (block % blocks) * BLOCK_BYTES;
    }

    /**
     * Encodes a batch from block {@code first} on in {@code buffer}, for a write of both copies.
     */
    Disk.Operation.Write encode(
            long first, List<RedoRecord> records, int batchBytes, ByteBuffer buffer) {
        int count = blocksFor(batchBytes);
        int copied = 0;
        for (RedoRecord record : records) {
            copied = copy(record.encoded(), buffer, copied);
        }
        copy(ByteBuffer.allocate(count * PAYLOAD_BYTES - copied), buffer, copied);
        for (int i = 0; i < count; i++) {
            int at = i * BLOCK_BYTES;
            buffer.putLong(at, first + i).putInt(at + 8, i).putInt(at + 12, batchBytes);
            buffer.putInt(at + CHECKSUM_OFFSET, FileLayout.crc(buffer, at, CHECKSUM_OFFSET));
        }
        int bytes = count * BLOCK_BYTES;
        int beforeWrap = Math.min(bytes, capacityBytes() - offset(first, 0));
        List<Disk.Piece> pieces = new ArrayList<>(4);
        for (int copy = 0; copy < 2; copy++) {
            pieces.add(new Disk.Piece(offset(first, copy), buffer.slice(0, beforeWrap)));
            if (beforeWrap < bytes) {
                pieces.add(
                        new Disk.Piece(
                                offset(0, copy), buffer.slice(beforeWrap, bytes - beforeWrap)));
            }
        }
        return new Disk.Operation.Write(FILE, pieces);
    }

    /** Copies {@code source} to this offset in the batch, and returns the offset after it. */
    private static int copy(ByteBuffer source, ByteBuffer buffer, int offset) {
        int end = offset + source.limit();
        int at = offset;
        while (at < end) {
            int inBlock = at % PAYLOAD_BYTES;
            int count = Math.min(end - at, PAYLOAD_BYTES - inBlock);
            buffer.put(
                    at / PAYLOAD_BYTES * BLOCK_BYTES + HEADER_BYTES + inBlock,
                    source,
                    at - offset,
                    count);
            at += count;
        }
        return end;
    }
}
