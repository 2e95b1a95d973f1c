package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the records that a replay needs, each block from whichever copy is intact. */
final class RedoScan {
    /** The records by replica key, in the order of the log. */
    final Map<Long, List<RedoRecord>> records = new TreeMap<>();

    /** The blocks with one bad copy, apart from the last batch, which a crash may have torn. */
    int damagedBlocks;

    private final RedoRing ring;
    private final List<FileWindow> copies = new ArrayList<>();
    private int singleCopies;

    RedoScan(Disk disk, CheckpointFile checkpoint) throws IOException {
        ring = new RedoRing(checkpoint.ringBlocks());
        for (int copy = 0; copy < 2; copy++) {
            copies.add(new FileWindow(disk, RedoRing.FILE, Integer.MAX_VALUE));
        }
        long next = checkpoint.start();
        int beforeLastBatch = 0;
        for (ByteBuffer batch = readBatch(next); batch != null; batch = readBatch(next)) {
            damagedBlocks = beforeLastBatch;
            beforeLastBatch = singleCopies;
            while (batch.hasRemaining()) {
                long lsn = RedoRing.lsn(next) + batch.position();
                RedoRecord record = RedoRecord.read(batch);
                if (!checkpoint.isObsolete(record.replicaKey(), lsn)) {
                    records.computeIfAbsent(record.replicaKey(), unused -> new ArrayList<>())
                            .add(record);
                }
            }
            next += RedoRing.blocksFor(batch.limit());
        }
        requireNoBatchAfter(next);
    }

    /** Returns null if the batch is incomplete. */
    private @Nullable ByteBuffer readBatch(long first) throws IOException {
        ByteBuffer batch = null;
        for (long number = first; batch == null || batch.hasRemaining(); number++) {
            RedoRing.Block block = readBlock(number);
            if (block == null) {
                return null;
            }
            if (batch == null) {
                batch = ByteBuffer.allocate(block.batchBytes());
            }
            batch.put(block.payload().limit(Math.min(batch.remaining(), RedoRing.PAYLOAD_BYTES)));
        }
        return batch.flip();
    }

    private RedoRing.@Nullable Block readBlock(long number) throws IOException {
        RedoRing.Block found = null;
        int intact = 0;
        for (int copy = 0; copy < 2; copy++) {
            RedoRing.Block block = readSlot(number, copy);
            if (block != null && block.number() == number) {
                found = block;
                intact++;
            }
        }
        if (isUnreadable(number, 0) && isUnreadable(number, 1)) {
            throw refusal(number, "neither copy can be read");
        }
        singleCopies += intact == 1 ? 1 : 0;
        return found;
    }

    /** Returns the block at the place of block {@code number}, which may be of another pass. */
    private RedoRing.@Nullable Block readSlot(long number, int copy) {
        return isCutOff(number, copy)
                ? null
                : RedoRing.Block.decode(
                        copies.get(copy).slice(ring.offset(number, copy), RedoRing.BLOCK_BYTES));
    }

    private boolean isCutOff(long number, int copy) {
        return ring.offset(number, copy) + RedoRing.BLOCK_BYTES > copies.get(copy).limit;
    }

    private boolean isUnreadable(long number, int copy) {
        int offset = ring.offset(number, copy);
        return isCutOff(number, copy) || copies.get(copy).nextUnreadable(offset) == offset;
    }

    /** A batch is written only after the one before it is durable, so only the last can be torn. */
    private void requireNoBatchAfter(long incomplete) throws IOException {
        FileWindow file = copies.getFirst();
        boolean wiped = true;
        for (int at = 0; at <= file.limit - RedoRing.BLOCK_BYTES; at += RedoRing.BLOCK_BYTES) {
            RedoRing.Block block = RedoRing.Block.decode(file.slice(at, RedoRing.BLOCK_BYTES));
            if (block != null && block.first() > incomplete) {
                throw refusal(incomplete, "both copies of an fsynced batch are corrupt");
            }
            wiped &= block == null;
        }
        if (wiped) {
            throw RedoRing.refusal(RedoRing.FILE + " has no intact block");
        }
    }

    private IOException refusal(long number, String what) {
        return RedoRing.refusal(
                "%s at offsets %d and %d: %s"
                        .formatted(
                                RedoRing.FILE,
                                ring.offset(number, 0),
                                ring.offset(number, 1),
                                what));
    }
}
