package io.jangada.database;

import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.Histories;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.function.LongUnaryOperator;

/**
 * A store snapshot with other revisions. It rewrites a source snapshot while streaming, and closing
 * it closes the source. Not thread-safe.
 */
abstract class RewrittenImage implements Image, StoreSnapshotReader.Sink {
    final StoreSnapshotWriter writer = new StoreSnapshotWriter();
    private final StoreSnapshotReader reader = new StoreSnapshotReader(this);
    private final Image source;
    private final LongUnaryOperator renumber;

    /**
     * @param renumber maps the revisions of the store and of its keys, and keeps their order
     */
    RewrittenImage(Image source, LongUnaryOperator renumber) {
        this.source = source;
        this.renumber = renumber;
    }

    final long renumber(long revision) {
        return renumber.applyAsLong(revision);
    }

    /** Writes {@code old} with other revisions and histories. */
    final void writeHeader(
            StoreSnapshotHeader old, long revision, long compactRevision, Histories histories) {
        writer.header(
                new StoreSnapshotHeader(
                        revision,
                        compactRevision,
                        old.full(),
                        old.leaseKeeper(),
                        old.leaseGrants(),
                        old.leases(),
                        histories));
    }

    @Override
    public void auth(AuthStore.State state) {
        writer.auth(state);
    }

    @Override
    public void lease(Lease lease) {
        writer.lease(lease);
    }

    @Override
    public void version(KeyValue version) {
        writer.version(
                new KeyValue(
                        version.key(),
                        renumber(version.createRevision()),
                        renumber(version.modRevision()),
                        version.version(),
                        version.value(),
                        version.lease()));
    }

    /** Called after the last version of the source. */
    void end() {
        writer.end();
    }

    @Override
    public final @Nullable Bytes next() {
        return writer.nextPiece(() -> {
            Bytes piece = source.next();
            if (piece != null) {
                reader.take(piece);
            } else {
                reader.end();
                end();
            }
        });
    }

    @Override
    public final void close() {
        source.close();
    }
}
