package io.jangada.database;

import io.jangada.database.internal.snapshot.StoreSnapshotHeader;
import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.EventOrder;
import io.jangada.kv.Histories;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.StoreSnapshot;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.zip.CRC32C;

/**
 * A snapshot of the store with its users and roles, encoded on demand so that only one piece is in
 * memory at a time. Equal stores give equal bytes. One thread at a time may read it, and must close
 * it to release the versions that it pins.
 */
public final class StoreImage implements Image {

    /** A piece is returned as soon as it has this many bytes. */
    static final int PIECE_BYTES = 1 << 19;

    /** A longer piece, which only a very large value produces, is split. */
    static final int PIECE_BYTES_MAX = 1 << 20;

    /** The size of the numeric fields of a version in the input of {@link #hash}. */
    private static final int HASHED_NUMBER_BYTES = 4 * Long.BYTES + Integer.BYTES;

    private final StoreSnapshot store;
    private final AuthStore.State auth;
    private final StoreSnapshotWriter writer = new StoreSnapshotWriter();
    private final Iterator<Lease> leases;
    private final boolean withEventOrders;
    private final boolean full;
    private boolean headerWritten;
    private boolean ended;

    /** The bytes encoded last, and how many of them were returned. */
    private Bytes written = Bytes.EMPTY;

    private int returnedBytes;

    StoreImage(StoreSnapshot store, AuthStore.State auth, boolean withEventOrders) {
        this(store, auth, withEventOrders, store.isFull());
    }

    private StoreImage(
            StoreSnapshot store, AuthStore.State auth, boolean withEventOrders, boolean full) {
        this.withEventOrders = withEventOrders;
        this.full = full;
        this.store = store;
        this.auth = auth;
        this.leases = store.leases().iterator();
    }

    /** Returns a new reader of the same snapshot, from its start. Closing either closes both. */
    public StoreImage reopen() {
        return new StoreImage(store.reopen(), auth, withEventOrders);
    }

    /**
     * Like {@link #reopen}, for learning the size and the {@link #keys} without reading the values
     * from disk. The contents of the pieces are unspecified.
     */
    public StoreImage reopenForMeasuring() {
        return new StoreImage(store.reopenForMeasuring(), auth, withEventOrders);
    }

    /**
     * Like {@link #reopen}, for comparing members: the pieces leave out the quota alarm and the
     * order of the events within a revision, for which no member should stop serving.
     */
    public StoreImage reopenForComparing() {
        return new StoreImage(store.reopen(), auth, false, false);
    }

    /** The store's revision when the snapshot was taken. */
    public long revision() {
        return store.revision();
    }

    /** The store's compact revision when the snapshot was taken; -1 if it was never compacted. */
    public long compactRevision() {
        return store.compactRevision();
    }

    /** The store's histories when the snapshot was taken. */
    public Histories histories() {
        return store.histories();
    }

    /**
     * Returns a new reader of the keys and leases, for encoding them in another format. Closing it
     * closes this snapshot.
     */
    public StoreSnapshot contents() {
        return store.reopen();
    }

    /** The users and roles when the snapshot was taken, which the caller must not modify. */
    public AuthStore.State auth() {
        return auth;
    }

    /** The number of live keys; valid once {@link #next} has returned the last piece. */
    public long keys() {
        return writer.keys();
    }

    /**
     * Returns a CRC32C of all uncompacted versions up to revision {@code until}. It is equal on all
     * members that have the same compact revision. Runs {@code onVersion} for each version. That
     * may throw, to give up on a large store.
     */
    public int hash(long until, Runnable onVersion) {
        CRC32C sum = new CRC32C();
        ByteBuffer numbers = ByteBuffer.allocate(HASHED_NUMBER_BYTES);
        StoreSnapshot versions = store.reopen();
        for (KeyValue kv = versions.next(); kv != null; kv = versions.next()) {
            onVersion.run();
            if (kv.modRevision() <= until) {
                numbers.clear()
                        .putLong(kv.createRevision())
                        .putLong(kv.modRevision())
                        .putLong(kv.version())
                        .putLong(kv.lease())
                        .putInt(kv.key().size())
                        .flip();
                sum.update(numbers);
                sum.update(kv.key().array());
                sum.update(kv.value().array());
            }
        }
        return (int) sum.getValue();
    }

    @Override
    public @Nullable Bytes next() {
        if (returnedBytes == written.size()) {
            written = encodeMore();
            returnedBytes = 0;
        }
        if (written.isEmpty()) {
            return null;
        }
        int end = Math.min(written.size(), returnedBytes + PIECE_BYTES_MAX);
        Bytes piece = written.slice(returnedBytes, end);
        returnedBytes = end;
        return piece;
    }

    private Bytes encodeMore() {
        while (withEventOrders && !headerWritten) {
            EventOrder order = store.nextEventOrder();
            if (order == null) {
                break;
            }
            writer.eventOrder(order);
            if (writer.size() >= PIECE_BYTES) {
                return writer.drain();
            }
        }
        if (!headerWritten) {
            headerWritten = true;
            writer.auth(auth);
            writer.header(
                    new StoreSnapshotHeader(
                            store.revision(),
                            store.compactRevision(),
                            full,
                            store.leaseKeeper(),
                            store.leaseGrants(),
                            store.leases().size(),
                            store.histories()));
        }
        while (leases.hasNext() && writer.size() < PIECE_BYTES) {
            writer.lease(leases.next());
        }
        while (!ended && writer.size() < PIECE_BYTES) {
            KeyValue version = store.next();
            if (version == null) {
                writer.end();
                ended = true;
            } else {
                writer.version(version);
            }
        }
        return writer.drain();
    }

    @Override
    public void close() {
        store.close();
    }
}
