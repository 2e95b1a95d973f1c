package io.jangada.database;

import io.jangada.database.internal.snapshot.StoreSnapshotHeader;
import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.EventOrder;
import io.jangada.kv.Fork;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.Store;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * A store's snapshot as if a {@link Fork} had come before its unconfirmed revisions. Applying their
 * commands after the fork would not do, because they may compare with each other's revisions.
 */
final class RenumberedImage implements Image, StoreSnapshotReader.Sink {

    private final Image source;
    private final StoreSnapshotReader reader = new StoreSnapshotReader(this);
    private final StoreSnapshotWriter writer = new StoreSnapshotWriter();
    private final long forkRevision;
    private final long shift;
    private final Histories histories;
    private boolean ended;

    /**
     * Closing this closes {@code source}, whose {@link #lastConfirmed} must be below its revision.
     */
    RenumberedImage(StoreImage source, Fork fork) {
        this.source = source;
        this.forkRevision = lastConfirmed(source.revision(), source.histories(), fork);
        long first = fork.firstRevision(source.revision(), source.histories());
        this.shift = first - forkRevision;
        Histories confirmed =
                new Histories(
                        source.histories().all().stream()
                                .filter(each -> each.firstRevision() <= forkRevision)
                                .toList());
        History parent = confirmed.current();
        this.histories =
                confirmed.with(
                        new History(
                                fork.id(),
                                parent == null ? 0 : parent.id(),
                                fork.token(),
                                forkRevision,
                                first,
                                fork.cause(),
                                fork.timeMillis()));
    }

    static boolean isNeeded(Store store, Fork fork) {
        return fork.jumps()
                && !store.histories().hasToken(fork.token())
                && lastConfirmed(store.revision(), store.histories(), fork) < store.revision();
    }

    /** What precedes a jump was confirmed, or moved, at that fork. */
    private static long lastConfirmed(long revision, Histories histories, Fork fork) {
        return Math.max(histories.lastJump(), revision - fork.unconfirmed());
    }

    private long renumber(long revision) {
        return revision > forkRevision ? revision + shift : revision;
    }

    @Override
    public void eventOrder(EventOrder order) {
        writer.eventOrder(new EventOrder(renumber(order.revision()), order.runs()));
    }

    @Override
    public void auth(AuthStore.State state) {
        writer.auth(state);
    }

    @Override
    public void header(StoreSnapshotHeader header) {
        writer.header(
                new StoreSnapshotHeader(
                        renumber(header.revision()),
                        renumber(header.compactRevision()),
                        header.full(),
                        header.leaseKeeper(),
                        header.leaseGrants(),
                        header.leases(),
                        histories));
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

    @Override
    public @Nullable Bytes next() {
        while (!ended && writer.size() < StoreImage.PIECE_BYTES) {
            Bytes piece = source.next();
            if (piece == null) {
                reader.end();
                writer.end();
                ended = true;
            } else {
                reader.take(piece);
            }
        }
        Bytes written = writer.drain();
        return written.isEmpty() ? null : written;
    }

    @Override
    public void close() {
        source.close();
    }
}
