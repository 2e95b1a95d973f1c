package io.jangada.database;

import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.kv.Fork;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.KeyValue;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Brings a store that has passed {@link Fork#SHORT_REVISION_MAX} back below it, as {@code
 * --lower-revisions} does on restore. The revisions before the jump that lifted it stay. The others
 * keep their order, which locks rely on, and move to numbers that no client knows.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class RevisionLowering {
    /** Revisions move in blocks, so the memory does not grow with the number of keys. */
    private static final int BLOCK_BITS = 20;

    private final Histories keptHistories;
    private final long lastKept;
    private final long first;
    private final long[] blocks;
    private final long historyId;

    /**
     * Reads and closes {@code snapshot}, whose store has {@code histories}.
     *
     * @param historyId not 0; equal on all members, and different for any other snapshot
     */
    public RevisionLowering(Image snapshot, Histories histories, long historyId) {
        List<History> all = histories.all();
        List<History> kept =
                all.stream()
                        .filter(each -> each.firstRevision() <= Fork.SHORT_REVISION_MAX)
                        .toList();
        keptHistories = new Histories(kept);
        long liftedAt =
                kept.size() < all.size() ? all.get(kept.size()).forkRevision() : Long.MAX_VALUE;
        // A bump may have lifted the store, at a revision that no history names.
        lastKept =
                liftedAt <= Fork.SHORT_REVISION_MAX
                        ? liftedAt
                        : kept.isEmpty() ? 1 : kept.getLast().firstRevision();
        // The members share no clock here, so this is a blind jump.
        first =
                new Fork(historyId, 0, History.Cause.RESTORED, 0, Fork.Jump.SHORT, 0)
                        .firstRevision(lastKept, keptHistories);
        blocks = readBlocks(snapshot);
        this.historyId = historyId;
    }

    private static long[] readBlocks(Image snapshot) {
        SortedSet<Long> used = new TreeSet<>();
        StoreSnapshotReader reader =
                new StoreSnapshotReader(
                        new StoreSnapshotReader.Sink() {
                            @Override
                            public void header(StoreSnapshotHeader header) {
                                used.add(header.revision() >> BLOCK_BITS);
                            }

                            @Override
                            public void version(KeyValue version) {
                                used.add(version.createRevision() >> BLOCK_BITS);
                                used.add(version.modRevision() >> BLOCK_BITS);
                            }
                        });
        try (snapshot) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                reader.take(piece);
            }
        }
        reader.end();
        return used.stream().mapToLong(Long::longValue).toArray();
    }

    /** Wraps the same snapshot, opened again. */
    public Image apply(Image snapshot) {
        return new CompactedImage(
                snapshot,
                this::lower,
                0,
                _ -> CompactedImage.withGap(keptHistories, historyId, lastKept, first));
    }

    private long lower(long revision) {
        if (revision <= lastKept) {
            return revision;
        }
        long rank = Arrays.binarySearch(blocks, revision >> BLOCK_BITS);
        return first + 1 + (rank << BLOCK_BITS) + (revision & ((1 << BLOCK_BITS) - 1));
    }
}
