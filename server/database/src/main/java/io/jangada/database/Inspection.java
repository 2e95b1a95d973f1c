package io.jangada.database;

import io.jangada.database.internal.engine.CheckpointImage;
import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.kv.EventOrder;
import io.jangada.kv.Histories;
import io.jangada.kv.KeyValue;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.node.ClusterVersion;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * Checks the format of a store snapshot and reports its revisions and key count, without building a
 * store. Not thread-safe.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class Inspection {

    private long revision;
    private long compactRevision;
    private long keys;
    private long authRevision = AuthStore.State.INITIAL.revision();
    private Histories histories = Histories.NONE;
    private int clusterVersion = ClusterVersion.INITIAL;
    private final StoreSize withHistory = new StoreSize();
    private final StoreSize withoutHistory = new StoreSize();
    private @Nullable KeyValue last;

    private final StoreSnapshotReader reader =
            new StoreSnapshotReader(
                    new StoreSnapshotReader.Sink() {
                        @Override
                        public void eventOrder(EventOrder order) {
                            clusterVersion = Database.WRITE_ORDER_CLUSTER_VERSION;
                        }

                        @Override
                        public void auth(AuthStore.State state) {
                            authRevision = state.revision();
                        }

                        @Override
                        public void header(StoreSnapshotHeader header) {
                            revision = header.revision();
                            compactRevision = header.compactRevision();
                            histories = header.histories();
                            withHistory.addLeases(header.leases());
                            withoutHistory.addLeases(header.leases());
                        }

                        @Override
                        public void version(KeyValue version) {
                            advanceTo(version);
                        }
                    });

    /** Counts the last version, now that the next one shows whether it is the newest of its key. */
    private void advanceTo(@Nullable KeyValue next) {
        KeyValue version = last;
        last = next;
        if (version == null) {
            return;
        }
        boolean newest = next == null || !next.key().equals(version.key());
        withHistory.addVersion(version.key().size(), version.value().size(), newest);
        if (newest && !version.isTombstone()) {
            keys++;
            withoutHistory.addVersion(version.key().size(), version.value().size(), true);
        }
    }

    /**
     * Whether a snapshot consists of a storage engine's files, which this class cannot read.
     *
     * @param start the snapshot's first bytes; false is certain only if there are at least five
     */
    public static boolean isEngineSnapshot(Bytes start) {
        Bytes marker = CheckpointImage.MARKER;
        return start.size() >= marker.size() && start.slice(0, marker.size()).equals(marker);
    }

    /**
     * Parses the next piece of the snapshot; pieces may end at any byte.
     *
     * @throws IllegalArgumentException if the snapshot is malformed
     */
    public void take(Bytes piece) {
        reader.take(piece);
    }

    /**
     * Ends the input.
     *
     * @throws IllegalArgumentException if the snapshot is incomplete
     */
    public void end() {
        reader.end();
        advanceTo(null);
    }

    /** The store's revision when the snapshot was taken. */
    public long revision() {
        return revision;
    }

    /** The store's compact revision when the snapshot was taken; -1 if it was never compacted. */
    public long compactRevision() {
        return compactRevision;
    }

    public long authRevision() {
        return authRevision;
    }

    public Histories histories() {
        return histories;
    }

    /** The lowest cluster version that can read the snapshot; valid after {@link #end}. */
    public int clusterVersion() {
        return histories.current() == null ? clusterVersion : ForkRequest.CLUSTER_VERSION;
    }

    /** The number of keys that exist at {@link #revision}; valid after {@link #end}. */
    public long keys() {
        return keys;
    }

    /**
     * The size of the store; valid after {@link #end}.
     *
     * @param history false for the store after a compaction at its revision
     */
    public StoreSize size(boolean history) {
        return history ? withHistory : withoutHistory;
    }
}
