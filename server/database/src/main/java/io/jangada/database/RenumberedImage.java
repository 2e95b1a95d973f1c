package io.jangada.database;

import io.jangada.kv.EventOrder;
import io.jangada.kv.Fork;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshotHeader;

/**
 * A store's snapshot as if a {@link Fork} had come before its unconfirmed revisions. Applying their
 * commands after the fork would not do, because they may compare with each other's revisions.
 */
final class RenumberedImage extends RewrittenImage {

    private final Histories histories;

    /**
     * Closing this closes {@code source}, whose {@link #lastConfirmed} must be below its revision.
     */
    RenumberedImage(StoreImage source, Fork fork) {
        long forkRevision = lastConfirmed(source.revision(), source.histories(), fork);
        long first = fork.firstRevision(source.revision(), source.histories());
        super(
                source,
                revision -> revision > forkRevision ? revision + first - forkRevision : revision);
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

    @Override
    public void eventOrder(EventOrder order) {
        writer.eventOrder(new EventOrder(renumber(order.revision()), order.runs()));
    }

    @Override
    public void header(StoreSnapshotHeader header) {
        writeHeader(
                header, renumber(header.revision()), renumber(header.compactRevision()), histories);
    }
}
