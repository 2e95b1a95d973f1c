package io.jangada.kv.internal.index;

import io.jangada.kv.Key;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.internal.mvcc.KeyInterval;

import org.jspecify.annotations.Nullable;

/**
 * Counts the heads that one scan finds within a block, and reports them to the index: as smaller
 * blocks if they are many. Used by one thread.
 */
public final class BlockTally {
    /**
     * The revision that the writer is writing. Only it can scan there, and counts may still change.
     */
    public static final long INCOMPLETE = -1;

    private static final class Run {
        final Key start;
        long records;
        long liveHeads;
        long liveAtRevision;
        long changedRevision;

        Run(Key start) {
            this.start = start;
        }
    }

    private final CountedIndex index;
    private final @Nullable Key end;
    private final long revision;
    private final long seenRevision;
    private final long changesAtStart;

    /** A full run waits until the next is full too, so that the last block is not a small one. */
    private @Nullable Run full;

    private Run current;
    private boolean reportsLast;

    /**
     * @param keys the part of {@code block} that is scanned
     * @param revision the revision that is read, or {@link #INCOMPLETE}
     * @param seenRevision the scan sees all changes up to this revision
     */
    public BlockTally(
            CountedIndex index,
            BlockTree block,
            KeyInterval keys,
            long revision,
            long seenRevision) {
        this.index = index;
        this.end = keys.end();
        this.revision = revision;
        this.seenRevision = seenRevision;
        changesAtStart = index.changes();
        current = new Run(keys.start());
        reportsLast = keys.equals(block.keys()) && block.countAt(revision) == BlockTree.UNKNOWN;
    }

    public void add(KeyVersion head, boolean liveAtRevision) {
        if (current.records >= index.blockRecords()) {
            if (full != null) {
                report(full, current.start);
                reportsLast = true;
            }
            full = current;
            current = new Run(head.key());
        }
        current.records++;
        current.liveHeads += head.isTombstone() ? 0 : 1;
        current.liveAtRevision += liveAtRevision ? 1 : 0;
        current.changedRevision =
                Math.max(
                        current.changedRevision,
                        head.isTombstone() ? head.modRevision() : head.createRevision());
    }

    public boolean endsBefore(Key key) {
        return end != null && end.compareTo(key) <= 0;
    }

    /** Call this only if the scan has reached the end of its keys. */
    public void finish() {
        if (full != null) {
            full.liveHeads += current.liveHeads;
            full.liveAtRevision += current.liveAtRevision;
            full.changedRevision = Math.max(full.changedRevision, current.changedRevision);
        }
        if (reportsLast) {
            report(full == null ? current : full, end);
        }
    }

    private void report(Run run, @Nullable Key runEnd) {
        // The writer sees its own revision too, unless it deletes keys while it scans.
        boolean sawAll = revision == INCOMPLETE && index.changes() == changesAtStart;
        BlockTree block =
                index.learn(
                        new BlockTree(run.start, runEnd, run.liveHeads, run.changedRevision),
                        sawAll ? Long.MAX_VALUE : seenRevision);
        if (revision != INCOMPLETE) {
            block.remember(revision, run.liveAtRevision);
        }
    }
}
