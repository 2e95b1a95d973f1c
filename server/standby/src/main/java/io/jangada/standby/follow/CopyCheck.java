package io.jangada.standby.follow;

import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.kv.Histories;
import io.jangada.kv.KeyValue;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.raft.Bytes;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.KeyText;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/**
 * Proves that a snapshot continues the standby's history, before it may replace the store. Every
 * key that the snapshot shows to have existed at the standby's revision must have existed there in
 * that form, and at least one must be shown, unless their histories prove a common origin.
 */
final class CopyCheck implements StoreSnapshotReader.Sink {
    private final Supplier<Store> stores;
    private final long revision;
    private final long keys;
    private final StoreSnapshotReader reader = new StoreSnapshotReader(this);

    /** Whether the snapshot has all keys of {@link #revision}. */
    private boolean isComplete;

    /** The current key's version at {@link #revision}, or else its oldest. */
    private @Nullable KeyValue closest;

    private long sharedKeys;
    private boolean hasCommonHistory;

    CopyCheck(Supplier<Store> stores) {
        this.stores = stores;
        this.revision = stores.get().revision();
        this.keys = stores.get().keys();
    }

    void take(Bytes piece) {
        reader.take(piece);
    }

    @Override
    public void header(StoreSnapshotHeader header) {
        Histories own = stores.get().histories();
        HistoryAdoption.requireContinuation(own, revision, header.histories());
        hasCommonHistory = own.current() != null;
        if (header.revision() < revision) {
            throw StandbyException.failed(
                    "the source's snapshot ends at revision %d, before the standby's %d"
                            .formatted(header.revision(), revision));
        }
        isComplete = header.compactRevision() <= revision;
    }

    @Override
    public void version(KeyValue version) {
        if (closest == null || !closest.key().equals(version.key())) {
            compareClosest();
            closest = version;
        } else if (version.modRevision() <= revision) {
            closest = version;
        }
    }

    private void compareClosest() {
        KeyValue theirs = closest;
        if (theirs == null || theirs.isTombstone() || theirs.createRevision() > revision) {
            return;
        }
        KeyValue ours = Versions.read(stores.get(), theirs.key());
        boolean continues =
                theirs.modRevision() <= revision
                        ? Versions.areSame(ours, theirs)
                        : ours != null
                                && ours.createRevision() == theirs.createRevision()
                                && ours.version() < theirs.version();
        if (!continues) {
            throw StandbyException.diverged(
                    "key %s in the source's snapshot does not follow from revision %d of the standby"
                            .formatted(KeyText.quote(theirs.key()), revision));
        }
        sharedKeys++;
    }

    void end() {
        reader.end();
        compareClosest();
        if (isComplete ? sharedKeys != keys : sharedKeys == 0 && keys > 0 && !hasCommonHistory) {
            throw StandbyException.diverged(
                    "the source's snapshot continues %d of the %d keys that the standby has at revision %d"
                            .formatted(sharedKeys, keys, revision));
        }
    }
}
