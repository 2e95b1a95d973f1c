package io.jangada.kv.internal.disk;

import io.jangada.kv.Key;
import io.jangada.kv.internal.index.BlockTally;
import io.jangada.kv.internal.index.BlockTree;
import io.jangada.kv.internal.index.CountedIndex;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.record.RecordCursor;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

/** Counts and lists the live keys of one revision. It scans only what the index cannot answer. */
public final class IndexedKeys {
    private static final int BATCH_HEADS_MAX = 256;

    /** Adjacent blocks share a cursor, up to this many of them and of their live keys. */
    private static final int RUN_BLOCKS_MAX = 16;

    private static final int RUN_KEYS_MAX = 1024;

    private final VersionStorage storage;
    private final VersionReader reader;
    private final CountedIndex index;
    private final long revision;

    /** False while the writer reads the revision that it is writing. */
    private final boolean complete;

    IndexedKeys(VersionStorage storage, VersionReader reader, long revision) {
        this.storage = storage;
        this.reader = reader;
        this.revision = revision;
        index = storage.index();
        complete = revision <= storage.completedRevision();
    }

    public long count(KeyInterval keys) {
        return count(index.tree(), keys);
    }

    private long count(BlockTree tree, KeyInterval keys) {
        KeyInterval part = tree.keys().intersection(keys);
        long known = tree.countAt(revision);
        if (known == 0 || part.isEmpty()) {
            return 0;
        }
        boolean whole = part.equals(tree.keys());
        if (whole && known != BlockTree.UNKNOWN) {
            return known;
        }
        BlockTree.Halves halves = tree.halves();
        long count =
                halves == null
                        ? scanCount(tree, part)
                        : count(halves.left(), part) + count(halves.right(), part);
        if (whole && complete) {
            tree.remember(revision, count);
        }
        return count;
    }

    private long scanCount(BlockTree block, KeyInterval part) {
        BlockScan scan = new BlockScan(List.of(block), part, BATCH_HEADS_MAX);
        long[] count = {0};
        while (scan.read(BATCH_HEADS_MAX, false, ignored -> count[0]++)) {}
        return count[0];
    }

    /** As {@link #count}, for a page that found {@code pageKeys} live keys up to its last one. */
    public long countFromPage(KeyInterval keys, long pageKeys, Key last) {
        KeyInterval rest = new KeyInterval(last.successor(), keys.end());
        long known = index.recentCounts().get(keys, revision);
        long remaining = known == BlockTree.UNKNOWN ? count(rest) : known - pageKeys;
        if (complete) {
            index.recentCounts().put(rest, revision, remaining);
        }
        return pageKeys + remaining;
    }

    /**
     * Returns the end of {@code keys} that has their last {@code wanted} live ones, and few more.
     */
    public KeyInterval tail(KeyInterval keys, long wanted) {
        BlockTree tree = index.tree();
        long missing = wanted;
        for (BlockTree.Halves halves = tree.halves(); halves != null; halves = tree.halves()) {
            long right = count(halves.right(), keys);
            tree = right >= missing ? halves.right() : halves.left();
            missing -= right >= missing ? 0 : right;
        }
        return keys.intersection(new KeyInterval(tree.keys().start(), null));
    }

    /** The live versions in key order. The writer may delete each one that it has received. */
    Iterator<StoredVersion> live(KeyInterval keys, long wanted) {
        return new Iterator<>() {
            private final ArrayDeque<StoredVersion> ready = new ArrayDeque<>();
            private @Nullable Key nextBlockStart = keys.start();
            private @Nullable BlockScan scan;
            private long missing = wanted;

            @Override
            public boolean hasNext() {
                int batch = missing > 0 ? Math.clamp(missing, 1, BATCH_HEADS_MAX) : BATCH_HEADS_MAX;
                while (ready.isEmpty()) {
                    if (scan == null || !scan.read(batch, true, ready::add)) {
                        scan = nextRun();
                        if (scan == null) {
                            return false;
                        }
                    }
                }
                return true;
            }

            private @Nullable BlockScan nextRun() {
                if (nextBlockStart == null) {
                    return null;
                }
                KeyInterval rest = new KeyInterval(nextBlockStart, keys.end());
                // A caller that wants very many keys may yet stop early, so its runs start small.
                int expected =
                        missing > 0 && missing <= RUN_KEYS_MAX
                                ? (int) missing
                                : Math.clamp(wanted - missing, BATCH_HEADS_MAX, RUN_KEYS_MAX);
                List<BlockTree> run = firstRun(rest, expected);
                nextBlockStart = run.isEmpty() ? null : run.getLast().keys().end();
                return run.isEmpty()
                        ? null
                        : new BlockScan(run, rest, expected == missing ? expected : 2 * expected);
            }

            @Override
            public StoredVersion next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                missing--;
                return ready.remove();
            }
        };
    }

    /** The first adjacent blocks that may have live keys, until they have about {@code wanted}. */
    private List<BlockTree> firstRun(KeyInterval keys, int wanted) {
        BlockTree tree = index.tree();
        List<BlockTree> run = new ArrayList<>();
        long found = 0;
        BlockTree block = tree.firstOccupied(keys, revision);
        while (block != null && run.size() < RUN_BLOCKS_MAX) {
            long count = block.countAt(revision);
            if (count == 0 && !run.isEmpty()) {
                break;
            }
            // Most of the first block may lie before the keys.
            found += run.isEmpty() ? 0 : Math.max(count, 0);
            run.add(block);
            Key end = block.keys().end();
            if (found >= wanted || end == null || new KeyInterval(end, keys.end()).isEmpty()) {
                break;
            }
            block = tree.blockOf(end);
        }
        return run;
    }

    /** Reads the heads that adjacent blocks have in an interval, and tallies them for the index. */
    private final class BlockScan {
        /** One for each block that the scan has not left. */
        private final ArrayDeque<BlockTally> tallies = new ArrayDeque<>();

        private final RecordCursor records;

        BlockScan(List<BlockTree> blocks, KeyInterval keys, int firstBatch) {
            long seenRevision = storage.completedRevision();
            for (BlockTree block : blocks) {
                tallies.add(
                        new BlockTally(
                                index,
                                block,
                                block.keys().intersection(keys),
                                complete ? revision : BlockTally.INCOMPLETE,
                                seenRevision));
            }
            KeyInterval all =
                    new KeyInterval(
                            blocks.getFirst().keys().start(), blocks.getLast().keys().end());
            records = reader.heads(all.intersection(keys)).startWith(firstBatch);
        }

        /**
         * Passes on the live keys among the next heads; returns false if no head was left.
         *
         * @param exact whether the caller needs each key's version at the revision, or any will do
         */
        boolean read(int headsMax, boolean exact, Consumer<StoredVersion> live) {
            List<StoredVersion> heads = new ArrayList<>();
            List<StoredVersion> replacing = new ArrayList<>();
            for (RecordCursor.Entry record : records.pollBatch(headsMax)) {
                StoredVersion head = reader.head(record);
                heads.add(head);
                if (!answers(head, exact) && head.hasPrevious()) {
                    replacing.add(head);
                }
            }
            Iterator<StoredVersion> older = reader.at(replacing, revision).iterator();
            for (StoredVersion head : heads) {
                StoredVersion version =
                        answers(head, exact) || !head.hasPrevious() ? head : older.next();
                boolean isLive = answers(version, exact) && !version.isTombstone();
                while (tallies.element().endsBefore(head.key())) {
                    tallies.remove().finish();
                }
                tallies.element().add(head, isLive);
                if (isLive) {
                    live.accept(version);
                }
            }
            if (heads.isEmpty()) {
                tallies.forEach(BlockTally::finish);
            }
            return !heads.isEmpty();
        }

        private boolean answers(StoredVersion version, boolean exact) {
            return (exact || version.isTombstone()
                            ? version.modRevision()
                            : version.createRevision())
                    <= revision;
        }
    }
}
