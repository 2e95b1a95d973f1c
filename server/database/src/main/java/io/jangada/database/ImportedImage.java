package io.jangada.database;

import io.jangada.database.internal.snapshot.StoreSnapshotHeader;
import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.EventOrder;
import io.jangada.kv.Histories;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;

/**
 * A store snapshot that is encoded from the data of another system, piece by piece and without
 * building a store. The caller must supply what {@link io.jangada.kv.store.StoreBuilder} accepts.
 * Only a member at cluster version 2 or later reads the result. Not thread-safe.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class ImportedImage implements Image {

    /**
     * All of a store except the versions of its keys and the order of their events.
     *
     * @param compactRevision -1 if the store was never compacted
     * @param full whether the quota alarm is raised
     * @param leases ordered by id, and numbered from 1
     */
    public record State(
            long revision,
            long compactRevision,
            boolean full,
            AuthStore.State auth,
            List<Lease> leases,
            Histories histories) {}

    /** Supplies the uncompacted versions, ordered by key and then by revision. */
    public interface Versions extends AutoCloseable {
        /** Returns the next order of events, by revision; null after the last. */
        @Nullable EventOrder nextEventOrder();

        /** Returns null after the last version. */
        @Nullable KeyValue next();

        @Override
        void close();
    }

    private final State state;
    private final Versions versions;
    private final Iterator<Lease> leases;
    private final StoreSnapshotWriter writer = new StoreSnapshotWriter();
    private boolean headerWritten;
    private boolean ended;

    /** Closing the snapshot closes {@code versions}. */
    public ImportedImage(State state, Versions versions) {
        this.state = state;
        this.versions = versions;
        this.leases = state.leases.iterator();
    }

    @Override
    public @Nullable Bytes next() {
        while (!ended && writer.size() < StoreImage.PIECE_BYTES) {
            writeRecord();
        }
        Bytes written = writer.drain();
        return written.isEmpty() ? null : written;
    }

    private void writeRecord() {
        EventOrder order = headerWritten ? null : versions.nextEventOrder();
        if (order != null) {
            writer.eventOrder(order);
        } else if (!headerWritten) {
            headerWritten = true;
            int count = state.leases.size();
            writer.auth(state.auth);
            writer.header(
                    new StoreSnapshotHeader(
                            state.revision,
                            state.compactRevision,
                            state.full,
                            0,
                            count,
                            count,
                            state.histories));
        } else if (leases.hasNext()) {
            writer.lease(leases.next());
        } else {
            KeyValue version = versions.next();
            if (version == null) {
                writer.end();
                ended = true;
            } else {
                writer.version(version);
            }
        }
    }

    @Override
    public void close() {
        versions.close();
    }
}
