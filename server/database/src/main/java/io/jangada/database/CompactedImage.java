package io.jangada.database;

import io.jangada.database.internal.snapshot.StoreSnapshotHeader;
import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/**
 * A store snapshot with other revisions, as {@code --bump-revision} and {@link RevisionLowering}
 * produce it on restore. It rewrites a source snapshot while streaming: the result is compacted at
 * the new revision, so it holds only the newest version of each live key. Closing it closes the
 * source. Not thread-safe.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class CompactedImage implements Image {

    private final Image source;
    private final LongUnaryOperator renumber;
    private final StoreSnapshotWriter writer = new StoreSnapshotWriter();
    private final StoreSnapshotReader reader;
    private @Nullable KeyValue newest;
    private boolean ended;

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
     * @param renumber maps the revisions of the store and of its keys, and keeps their order
     * @param by how much to add to the store's revision after that
     */
    CompactedImage(
            Image source,
            LongUnaryOperator renumber,
            long by,
            Function<StoreSnapshotHeader, Histories> newHistories) {
        this.source = source;
        this.renumber = renumber;
        // The sink drops the event orders, because the new compact revision has no events.
        this.reader =
                new StoreSnapshotReader(
                        new StoreSnapshotReader.Sink() {

                            @Override
                            public void auth(AuthStore.State state) {
                                writer.auth(state);
                            }

                            @Override
                            public void header(StoreSnapshotHeader header) {
                                long raised = raised(renumber.applyAsLong(header.revision()), by);
                                writer.header(
                                        new StoreSnapshotHeader(
                                                raised,
                                                raised,
                                                header.full(),
                                                header.leaseKeeper(),
                                                header.leaseGrants(),
                                                header.leases(),
                                                newHistories.apply(header)));
                            }

                            @Override
                            public void lease(Lease lease) {
                                writer.lease(lease);
                            }

                            @Override
                            public void version(KeyValue version) {
                                if (newest != null && !newest.key().equals(version.key())) {
                                    writeNewest();
                                }
                                newest = version;
                            }
                        });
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

    private void writeNewest() {
        if (newest != null && !newest.isTombstone()) {
            writer.version(
                    new KeyValue(
                            newest.key(),
                            renumber.applyAsLong(newest.createRevision()),
                            renumber.applyAsLong(newest.modRevision()),
                            newest.version(),
                            newest.value(),
                            newest.lease()));
        }
    }

    @Override
    public @Nullable Bytes next() {
        while (!ended && writer.size() < StoreImage.PIECE_BYTES) {
            Bytes piece = source.next();
            if (piece != null) {
                reader.take(piece);
                continue;
            }
            reader.end();
            writeNewest();
            writer.end();
            ended = true;
        }
        Bytes written = writer.drain();
        return written.isEmpty() ? null : written;
    }

    @Override
    public void close() {
        source.close();
    }
}
