package io.jangada.kv.internal.index;

import io.jangada.kv.Key;
import io.jangada.kv.internal.mvcc.KeyInterval;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Divides the key space into blocks and counts the live keys of each, within a number of bytes. It
 * starts as one uncounted block and never reads the engine: readers report what they had to scan,
 * and the writer keeps those counts current. Thread-safe.
 */
public final class CountedIndex {
    private static final int BLOCK_RECORDS = 64;

    /** An index with less memory than this for each record of a block starts with smaller ones. */
    private static final int BYTES_PER_BLOCK_RECORD = 16 << 10;

    /** A block has about this many times its records in heads that garbage collection deleted. */
    private static final int COLLECTED_FACTOR = 4;

    private final long bytesMax;
    private final long blockRecordsMin;
    private final CountCache recentCounts = new CountCache();

    private volatile BlockTree tree = new BlockTree(Key.EMPTY, null, BlockTree.UNKNOWN, 0);
    private volatile long blockRecords;
    private long collectedHeads;

    /** The keys that were created or deleted so far. */
    private volatile long changes;

    /** The newest tombstone that was collected. Only a scan that lost its pin can be older. */
    private long collectedRevision;

    public CountedIndex(long bytesMax) {
        this.bytesMax = bytesMax;
        blockRecordsMin = Math.clamp(bytesMax / BYTES_PER_BLOCK_RECORD, 1, BLOCK_RECORDS);
        blockRecords = blockRecordsMin;
    }

    public BlockTree tree() {
        return tree;
    }

    public CountCache recentCounts() {
        return recentCounts;
    }

    long changes() {
        return changes;
    }

    /** A scan splits a block that has twice this many heads, live or not. */
    long blockRecords() {
        return blockRecords;
    }

    /**
     * Counts a created key (1) or a deleted one (-1). The writer calls this before it writes the
     * head, so a scan that has seen the head finds the block changed.
     */
    public synchronized void add(Key key, int delta, long revision) {
        changes = changes() + 1;
        tree = tree.add(key, delta, revision);
    }

    /**
     * Notes that garbage collection is about to delete a head. An engine steps over deleted records
     * until it rewrites their file, and no scan sees them, so a sample of them splits blocks.
     */
    public synchronized void onCollect(Key key, long revision) {
        collectedRevision = Math.max(collectedRevision, revision);
        if (++collectedHeads % (COLLECTED_FACTOR * blockRecords) == 0) {
            BlockTree block = tree.blockOf(key);
            if (!block.start.equals(key)) {
                install(block, block.part(key, block.end));
            }
        }
    }

    /**
     * Makes the scanned keys a block, unless another thread has split them meanwhile.
     *
     * @param scanned has the count of the heads as the scan saw them
     * @param seenRevision the scan saw all changes up to this revision, and perhaps later ones
     * @return a block of the scanned keys
     */
    synchronized BlockTree learn(BlockTree scanned, long seenRevision) {
        BlockTree block = tree.blockOf(scanned.start);
        KeyInterval keys = scanned.keys();
        boolean current = Math.max(block.changedRevision, collectedRevision) <= seenRevision;
        if (block.keys().equals(keys) && !current) {
            return block;
        }
        BlockTree learned = current ? scanned : block.part(scanned.start, scanned.end);
        if (block.keys().intersection(keys).equals(keys)) {
            install(block, learned);
        }
        return learned;
    }

    private void install(BlockTree block, BlockTree inner) {
        List<BlockTree> parts = new ArrayList<>(3);
        if (!block.start.equals(inner.start)) {
            parts.add(block.part(block.start, inner.start));
        }
        parts.add(inner);
        if (inner.end != null && !Objects.equals(inner.end, block.end)) {
            parts.add(block.part(inner.end, block.end));
        }
        BlockTree next = tree.replace(inner.start, BlockTree.of(parts));
        tree = next.heapBytes > bytesMax ? coarsen(next) : next;
    }

    /** Merges neighbours into ever larger blocks, until half of the memory is free. */
    private BlockTree coarsen(BlockTree full) {
        BlockTree coarse = full;
        for (long keysMax = blockRecordsMin;
                coarse.blocks > 1 && coarse.heapBytes > bytesMax / 2;
                keysMax *= 2) {
            List<BlockTree> merged = new ArrayList<>();
            long keys = 0;
            for (BlockTree block : full.toBlocks()) {
                long weight =
                        block.count == BlockTree.UNKNOWN
                                ? blockRecordsMin
                                : Math.max(1, block.count);
                boolean joins = !merged.isEmpty() && keys + weight <= keysMax;
                merged.add(joins ? merged.removeLast().merge(block) : block);
                keys = joins ? keys + weight : weight;
            }
            coarse = BlockTree.of(merged);
            blockRecords = keysMax;
        }
        return coarse;
    }
}
