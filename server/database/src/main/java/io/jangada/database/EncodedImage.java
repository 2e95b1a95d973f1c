package io.jangada.database;

import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.kv.store.VersionSource;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;

/**
 * A store snapshot that is encoded on demand, so that only one piece is in memory at a time. Its
 * contents come from a store or from another system, and must be what {@link
 * io.jangada.kv.store.StoreBuilder} accepts. One thread at a time may read it.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public sealed class EncodedImage implements Image permits StoreImage {
    /**
     * All of a store except the versions of its keys and the order of their events.
     *
     * @param leases ordered by id
     */
    public record State(StoreSnapshotHeader header, AuthStore.State auth, List<Lease> leases) {}

    final State state;
    final boolean withEventOrders;
    private final VersionSource versions;
    private final Iterator<Lease> leases;
    private final StoreSnapshotWriter writer = new StoreSnapshotWriter();
    private boolean headerWritten;

    /**
     * Closing the snapshot closes {@code versions}.
     *
     * @param withEventOrders if true, only a member at cluster version 2 or later may read the
     *     result
     */
    public EncodedImage(State state, VersionSource versions, boolean withEventOrders) {
        this.state = state;
        this.versions = versions;
        this.withEventOrders = withEventOrders;
        this.leases = state.leases.iterator();
    }

    @Override
    public @Nullable Bytes next() {
        return writer.nextPiece(this::writeRecord);
    }

    private void writeRecord() {
        EventOrder order = withEventOrders && !headerWritten ? versions.nextEventOrder() : null;
        if (order != null) {
            writer.eventOrder(order);
        } else if (!headerWritten) {
            headerWritten = true;
            writer.auth(state.auth);
            writer.header(state.header);
        } else if (leases.hasNext()) {
            writer.lease(leases.next());
        } else {
            KeyValue version = versions.next();
            if (version == null) {
                writer.end();
            } else {
                writer.version(version);
            }
        }
    }

    /** The number of live keys; valid once {@link #next} has returned the last piece. */
    public long keys() {
        return writer.keys();
    }

    @Override
    public void close() {
        versions.close();
    }
}
