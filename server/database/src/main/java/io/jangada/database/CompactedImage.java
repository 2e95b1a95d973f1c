package io.jangada.database;

import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.KeyValue;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.node.Image;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/**
 * A store snapshot with other revisions, as {@code --bump-revision} and {@link RevisionLowering}
 * produce it on restore. It is compacted at the new revision, so it holds only the newest version
 * of each live key, and no order of events.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class CompactedImage extends RewrittenImage {

    private final long by;
    private final Function<StoreSnapshotHeader, Histories> newHistories;
    private @Nullable KeyValue newest;

    /**
     * Wraps {@code source}. {@link #next} throws {@link IllegalArgumentException} if the source is
     * malformed or the revision would be too large.
     *
     * @param by how much to add to the revision; positive
     * @param historyId the ID of a new history that has the skipped revisions as its gap; 0 for
     *     none
     */
    public static CompactedImage bumped(Image source, long by, long historyId) {
        if (by <= 0) {
            throw new IllegalArgumentException("the revision bump must be positive, was " + by);
        }
        return new CompactedImage(
                source,
                LongUnaryOperator.identity(),
                by,
                old ->
                        historyId == 0
                                ? old.histories()
                                : withGap(
                                        old.histories(),
                                        historyId,
                                        old.revision(),
                                        old.revision() + by));
    }

    /** The members share no clock, so the new history has the time of its parent. */
    static Histories withGap(Histories ancestors, long id, long forkRevision, long firstRevision) {
        History parent = ancestors.current();
        return ancestors.with(
                new History(
                        id,
                        parent == null ? 0 : parent.id(),
                        id,
                        forkRevision,
                        firstRevision,
                        History.Cause.RESTORED,
                        parent == null ? 0 : parent.timeMillis()));
    }

    /**
     * @param by how much to add to the store's revision after {@code renumber}
     */
    CompactedImage(
            Image source,
            LongUnaryOperator renumber,
            long by,
            Function<StoreSnapshotHeader, Histories> newHistories) {
        super(source, renumber);
        this.by = by;
        this.newHistories = newHistories;
    }

    /**
     * Returns {@code revision + by}.
     *
     * @throws IllegalArgumentException if the sum exceeds {@code Long.MAX_VALUE / 2}
     */
    public static long raised(long revision, long by) {
        if (by > Long.MAX_VALUE / 2 - revision) {
            throw new IllegalArgumentException(
                    "revision %s cannot be bumped by %s: the result is too large"
                            .formatted(revision, by));
        }
        return revision + by;
    }

    @Override
    public void header(StoreSnapshotHeader header) {
        long raised = raised(renumber(header.revision()), by);
        writeHeader(header, raised, raised, newHistories.apply(header));
    }

    @Override
    public void version(KeyValue version) {
        if (newest != null && !newest.key().equals(version.key())) {
            writeNewest();
        }
        newest = version;
    }

    private void writeNewest() {
        if (newest != null && !newest.isTombstone()) {
            super.version(newest);
        }
    }

    @Override
    void end() {
        writeNewest();
        super.end();
    }
}
