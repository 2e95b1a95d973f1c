package io.jangada.kv.internal.index;

import io.jangada.kv.Key;
import io.jangada.kv.internal.mvcc.KeyInterval;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * One block of the key space, or a copy-on-write tree of adjacent blocks with the sum of their
 * counts. It stays right for every revision that was complete when it was taken from the index.
 */
public final class BlockTree {
    public static final long UNKNOWN = -1;

    /** The heap of a block and its share of the branches, without the bytes of its first key. */
    private static final int BLOCK_OVERHEAD = 256;

    /** A branch is rebuilt when one half has this many times the blocks of the other. */
    private static final int IMBALANCE_MAX = 4;

    public record Halves(BlockTree left, BlockTree right) {}

    private record OlderCount(long revision, long count) {}

    final Key start;
    final @Nullable Key end;

    /** The live keys at every revision from {@link #changedRevision} on, or {@link #UNKNOWN}. */
    final long count;

    /** No key was created or deleted here after this revision. An update changes no count. */
    final long changedRevision;

    final int blocks;
    final long heapBytes;
    private final @Nullable Halves halves;

    /** The last count that a reader had to work out, for the next reader of that revision. */
    private volatile @Nullable OlderCount older;

    BlockTree(Key start, @Nullable Key end, long count, long changedRevision) {
        this.start = start;
        this.end = end;
        this.count = count;
        this.changedRevision = changedRevision;
        blocks = 1;
        heapBytes = BLOCK_OVERHEAD + (long) start.size();
        halves = null;
    }

    private BlockTree(BlockTree left, BlockTree right) {
        start = left.start;
        end = right.end;
        count =
                left.count == UNKNOWN || right.count == UNKNOWN
                        ? UNKNOWN
                        : left.count + right.count;
        changedRevision = Math.max(left.changedRevision, right.changedRevision);
        blocks = left.blocks + right.blocks;
        heapBytes = left.heapBytes + right.heapBytes;
        halves = new Halves(left, right);
    }

    static BlockTree of(List<BlockTree> adjacent) {
        int middle = adjacent.size() / 2;
        return middle == 0
                ? adjacent.getFirst()
                : new BlockTree(
                        of(adjacent.subList(0, middle)),
                        of(adjacent.subList(middle, adjacent.size())));
    }

    public KeyInterval keys() {
        return new KeyInterval(start, end);
    }

    /** Null for a single block. */
    public @Nullable Halves halves() {
        return halves;
    }

    /** The live keys at {@code revision}, or {@link #UNKNOWN}. */
    public long countAt(long revision) {
        if (count != UNKNOWN && changedRevision <= revision) {
            return count;
        }
        OlderCount last = older;
        return last != null && last.revision == revision ? last.count : UNKNOWN;
    }

    /** Notes the count at a revision that is complete. */
    public void remember(long revision, long liveKeys) {
        if (countAt(revision) == UNKNOWN) {
            older = new OlderCount(revision, liveKeys);
        }
    }

    /** The first block that may have one of {@code keys} at {@code revision}; null if none does. */
    public @Nullable BlockTree firstOccupied(KeyInterval keys, long revision) {
        if (countAt(revision) == 0 || keys().intersection(keys).isEmpty()) {
            return null;
        }
        if (halves == null) {
            return this;
        }
        BlockTree first = halves.left.firstOccupied(keys, revision);
        return first != null ? first : halves.right.firstOccupied(keys, revision);
    }

    public BlockTree blockOf(Key key) {
        if (halves == null) {
            return this;
        }
        return (key.compareTo(halves.right.start) < 0 ? halves.left : halves.right).blockOf(key);
    }

    /** Returns a copy whose block of {@code key} has {@code delta} more keys. */
    BlockTree add(Key key, int delta, long revision) {
        BlockTree copy;
        if (halves == null) {
            copy = new BlockTree(start, end, count == UNKNOWN ? UNKNOWN : count + delta, revision);
        } else if (key.compareTo(halves.right.start) < 0) {
            copy = new BlockTree(halves.left.add(key, delta, revision), halves.right);
        } else {
            copy = new BlockTree(halves.left, halves.right.add(key, delta, revision));
        }
        copy.older = older;
        return copy;
    }

    /** Returns a copy in which a tree of the same keys has replaced the block of {@code key}. */
    BlockTree replace(Key key, BlockTree replacement) {
        BlockTree copy;
        if (halves == null) {
            copy = replacement;
        } else if (key.compareTo(halves.right.start) < 0) {
            copy = balanced(halves.left.replace(key, replacement), halves.right);
        } else {
            copy = balanced(halves.left, halves.right.replace(key, replacement));
        }
        if (copy.older == null && older != null) {
            copy.older = older;
        }
        return copy;
    }

    private static BlockTree balanced(BlockTree left, BlockTree right) {
        BlockTree both = new BlockTree(left, right);
        return Math.max(left.blocks, right.blocks)
                        > IMBALANCE_MAX * Math.min(left.blocks, right.blocks)
                ? of(both.toBlocks())
                : both;
    }

    /** Returns one block for the keys of this one and the next. */
    BlockTree merge(BlockTree next) {
        BlockTree both = new BlockTree(this, next);
        return new BlockTree(start, next.end, both.count, both.changedRevision);
    }

    /** Returns a block for some of this block's keys. */
    BlockTree part(Key from, @Nullable Key to) {
        return new BlockTree(from, to, count == 0 ? 0 : UNKNOWN, changedRevision);
    }

    List<BlockTree> toBlocks() {
        List<BlockTree> all = new ArrayList<>(blocks);
        addBlocks(all);
        return all;
    }

    private void addBlocks(List<BlockTree> all) {
        if (halves == null) {
            all.add(this);
        } else {
            halves.left.addBlocks(all);
            halves.right.addBlocks(all);
        }
    }
}
