package io.jangada.database;

import io.jangada.database.internal.snapshot.StoreSnapshotHeader;
import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * A store snapshot with a bumped revision, as {@code --bump-revision} produces it on restore. It
 * rewrites a source snapshot while streaming: the result is compacted at the new revision, so it
 * holds only the newest version of each live key. Closing it closes the source. Not thread-safe.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class RaisedImage implements Image {

    private final Image source;
    private final StoreSnapshotWriter writer = new StoreSnapshotWriter();
    private final StoreSnapshotReader reader;
    private @Nullable KeyValue newest;
    private boolean ended;

    /**
     * Wraps {@code source}. {@link #next} throws {@link IllegalArgumentException} if the source is
     * malformed or the revision would be too large.
     *
     * @param by how much to add to the revision; positive
     */
    public RaisedImage(Image source, long by) {
        if (by <= 0) {
            throw new IllegalArgumentException("the revision bump must be positive, was " + by);
        }
        this.source = source;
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
                                long raised = raised(header.revision(), by);
                                writer.header(
                                        new StoreSnapshotHeader(
                                                raised,
                                                raised,
                                                header.full(),
                                                header.leaseKeeper(),
                                                header.leaseGrants(),
                                                header.leases(),
                                                header.histories()));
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
            writer.version(newest);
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
