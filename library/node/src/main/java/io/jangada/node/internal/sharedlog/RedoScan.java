package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Reads the records that a replay needs, each sector from whichever copy is intact, and finds the
 * replicas that may have lost an acknowledged write.
 */
final class RedoScan {
    /**
     * The records by replica key, in the order of the log. They end at a {@link LostWrites#marker}.
     */
    final Map<Long, List<RedoRecord>> records = new TreeMap<>();

    /** The blocks of the file that have a corrupt or unreadable sector. */
    final BitSet corruptBlocks = new BitSet();

    final List<String> warnings = new ArrayList<>();

    private final CheckpointFile checkpoint;
    private final RedoRing ring;
    private final List<FileWindow> copies = new ArrayList<>();

    /** The size of each batch that has an intact sector, by its first block. */
    private final TreeMap<Long, Integer> batchBytes = new TreeMap<>();

    /** The replicas that have lost nothing so far. */
    private final Set<Long> intact;

    RedoScan(Disk disk, CheckpointFile checkpoint, Set<Long> replicaKeys) throws IOException {
        this.checkpoint = checkpoint;
        ring = new RedoRing(checkpoint.ringBlocks());
        intact = new TreeSet<>(replicaKeys);
        for (int copy = 0; copy < 2; copy++) {
            copies.add(new FileWindow(disk, RedoRing.FILE, Integer.MAX_VALUE));
        }
        for (int at = 0; at < ring.sizeBytes(); at += RedoRing.SECTOR_BYTES) {
            survey(at);
        }
        long last = readBatches();
        if (!isTorn(last)) {
            lose(last, "the last batch, which may or may not have been acknowledged,", key -> true);
        } else if (batchBytes.containsKey(last)) {
            warnings.add(
                    describe(last)
                            + "torn write in the last batch: dropped, because a sector with its"
                            + " previous contents shows that it was never acknowledged");
        }
        if (!corruptBlocks.isEmpty() && intact.size() == replicaKeys.size()) {
            warnings.add(
                    "the shared log has %d corrupt blocks; no acknowledged write is lost"
                            .formatted(corruptBlocks.cardinality()));
        }
    }

    private void survey(int offset) {
        RedoRing.Sector sector = readSector(offset);
        if (sector == null) {
            corruptBlocks.set(offset / RedoRing.BLOCK_BYTES);
        } else if (sector.first() >= checkpoint.start()) {
            batchBytes.put(sector.first(), sector.batchBytes());
        }
    }

    /** Returns the first block of the incomplete or unwritten batch that ends the log. */
    private long readBatches() {
        long next = checkpoint.start();
        while (true) {
            ByteBuffer batch = readBatch(next);
            Long later = batchBytes.higherKey(next);
            if (batch != null) {
                addRecords(next, batch);
                next += RedoRing.blocksFor(batch.limit());
            } else if (later != null) {
                // A batch is written only after the one before it is durable.
                loseBetween(next, later);
                next = later;
            } else {
                return next;
            }
        }
    }

    private void addRecords(long first, ByteBuffer batch) {
        batch.position(BatchHeader.read(batch).size());
        while (batch.hasRemaining()) {
            long lsn = RedoRing.lsn(first) + batch.position();
            RedoRecord record = RedoRecord.read(batch);
            if (intact.contains(record.replicaKey())
                    && !checkpoint.isObsolete(record.replicaKey(), lsn)) {
                add(record);
            }
        }
    }

    private void add(RedoRecord record) {
        records.computeIfAbsent(record.replicaKey(), _ -> new ArrayList<>()).add(record);
    }

    private void loseBetween(long first, long end) {
        ByteBuffer following = readBatch(end);
        BatchHeader header = following == null ? BatchHeader.NONE : BatchHeader.read(following);
        lose(
                first,
                "an fsynced batch",
                key ->
                        header.mayFollowRecordOf(key, first)
                                && !checkpoint.isObsolete(key, RedoRing.lsn(end)));
    }

    private void lose(long first, String batch, Predicate<Long> touched) {
        List<Long> keys = intact.stream().filter(touched).toList();
        for (long key : keys) {
            intact.remove(key);
            add(LostWrites.marker(key));
        }
        if (!keys.isEmpty()) {
            warnings.add(
                    describe(first)
                            + batch
                            + " is corrupt in both copies; "
                            + LostWrites.describe(keys.size()));
        }
    }

    /** Returns null if the batch is incomplete. */
    private @Nullable ByteBuffer readBatch(long first) {
        Integer bytes = batchBytes.get(first);
        if (bytes == null) {
            return null;
        }
        ByteBuffer batch = ByteBuffer.allocate(bytes);
        for (int position = 0; batch.hasRemaining(); position++) {
            ByteBuffer payload = readPayload(first, position);
            if (payload == null) {
                return null;
            }
            batch.put(payload.limit(Math.min(batch.remaining(), payload.limit())));
        }
        return batch.flip();
    }

    private @Nullable ByteBuffer readPayload(long first, int position) {
        for (int copy = 0; copy < 2; copy++) {
            RedoRing.Sector sector = readSector(offset(first, position, copy));
            if (sector != null && sector.first() == first && sector.position() == position) {
                return sector.payload();
            }
        }
        return null;
    }

    /** One fsync covers both copies, so any sector of an earlier pass shows that it did not end. */
    private boolean isTorn(long first) {
        if (first == checkpoint.start() + ring.blocks()) {
            return true; // The ring is full.
        }
        int sectors =
                RedoRing.blocksFor(batchBytes.getOrDefault(first, 1)) * RedoRing.SECTORS_PER_BLOCK;
        for (int copy = 0; copy < 2; copy++) {
            for (int position = 0; position < sectors; position++) {
                RedoRing.Sector sector = readSector(offset(first, position, copy));
                if (sector != null && sector.first() < checkpoint.start()) {
                    return true;
                }
            }
        }
        return false;
    }

    private int offset(long first, int position, int copy) {
        return ring.offset(first + position / RedoRing.SECTORS_PER_BLOCK, copy)
                + position % RedoRing.SECTORS_PER_BLOCK * RedoRing.SECTOR_BYTES;
    }

    private RedoRing.@Nullable Sector readSector(int offset) {
        FileWindow copy = copies.get(offset / ring.capacityBytes());
        return offset + RedoRing.SECTOR_BYTES > copy.limit
                ? null
                : RedoRing.Sector.decode(copy.slice(offset, RedoRing.SECTOR_BYTES));
    }

    private String describe(long block) {
        return "the shared log's %s at offsets %d and %d: "
                .formatted(RedoRing.FILE, ring.offset(block, 0), ring.offset(block, 1));
    }
}
