package io.jangada.database.internal.snapshot;

import io.jangada.database.internal.codec.AuthCodec;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.EventOrder;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.stream.IntStream;

/**
 * Encodes the records of a store snapshot into a buffer that the caller drains piece by piece.
 * {@code database/DESIGN.md} gives the format.
 */
public final class StoreSnapshotWriter {

    /** A piece is returned as soon as it has this many bytes. */
    public static final int PIECE_BYTES = 1 << 19;

    /** A longer piece, which only a very large value produces, is split. */
    public static final int PIECE_BYTES_MAX = 1 << 20;

    static final int VERSION = 1;

    /** The format version of a store that has, or ever had, lease state. */
    static final int VERSION_WITH_LEASES = 2;

    /** The first byte of the auth record, which distinguishes it from a header and its version. */
    static final int AUTH = 3;

    /** The first byte of an event order record. Version 0.4.0 cannot read these. */
    static final int EVENT_ORDER = 4;

    /** The first byte of an event order record that lists runs of ranks. */
    public static final int EVENT_ORDER_RUNS = 5;

    /** The first byte of the record of histories, which needs cluster version 4. */
    static final int HISTORIES = 6;

    /** The order of a revision with more events is written as runs. */
    static final int LISTED_RANKS_MAX = 4096;

    static final int FULL = 1;
    static final int DELETION = 1;
    static final int SAME_KEY = 2;

    private FieldEncoder to = new FieldEncoder();
    private @Nullable Key previousKey;
    private boolean live;
    private long keys;
    private boolean ended;

    /** The bytes that were drained and not yet returned as a piece. */
    private Bytes unread = Bytes.EMPTY;

    /** Event orders precede all other records. */
    public void eventOrder(EventOrder order) {
        int start = to.beginRecord();
        boolean asRuns = order.size() > LISTED_RANKS_MAX;
        to.oneByte(asRuns ? EVENT_ORDER_RUNS : EVENT_ORDER);
        to.signed(order.revision());
        to.unsigned(asRuns ? order.runs().size() : order.size());
        for (EventOrder.Run run : order.runs()) {
            if (asRuns) {
                to.unsigned(run.firstRank());
                to.unsigned(run.length());
            } else {
                IntStream.range(0, run.length()).forEach(i -> to.unsigned(run.firstRank() + i));
            }
        }
        to.endRecord(start);
    }

    /** Writes the auth record before the header, unless users and roles were never changed. */
    public void auth(AuthStore.State state) {
        if (!state.equals(AuthStore.State.INITIAL)) {
            int start = to.beginRecord();
            to.oneByte(AUTH);
            AuthCodec.writeState(state, to);
            to.endRecord(start);
        }
    }

    public void header(StoreSnapshotHeader header) {
        if (header.histories().current() != null) {
            int start = to.beginRecord();
            to.oneByte(HISTORIES);
            to.value(Value.wrap(header.histories().encode()));
            to.endRecord(start);
        }
        int start = to.beginRecord();
        to.oneByte(header.hasLeases() ? VERSION_WITH_LEASES : VERSION);
        to.oneByte(header.full() ? FULL : 0);
        to.signed(header.revision());
        to.signed(header.compactRevision());
        if (header.hasLeases()) {
            to.signed(header.leaseKeeper());
            to.signed(header.leaseGrants());
            to.signed(header.leases());
        }
        to.endRecord(start);
    }

    public void lease(Lease lease) {
        int start = to.beginRecord();
        to.signed(lease.id());
        to.signed(lease.number());
        to.signed(lease.ttl());
        to.signed(lease.remaining());
        to.endRecord(start);
    }

    public void version(KeyValue version) {
        int start = to.beginRecord();
        boolean sameKey = previousKey != null && version.key().equals(previousKey);
        to.oneByte((version.isTombstone() ? DELETION : 0) | (sameKey ? SAME_KEY : 0));
        if (!sameKey) {
            countKeyIfLive();
            previousKey = version.key();
            to.key(version.key());
        }
        to.signed(version.modRevision());
        if (!version.isTombstone()) {
            to.signed(version.createRevision());
            to.signed(version.version());
            to.signed(version.lease());
            to.value(version.value());
        }
        to.endRecord(start);
        live = !version.isTombstone();
    }

    public void end() {
        countKeyIfLive();
        to.endRecord(to.beginRecord());
        ended = true;
    }

    private void countKeyIfLive() {
        keys += live ? 1 : 0;
        live = false;
    }

    /** The number of live keys among those whose versions are completely written. */
    public long keys() {
        return keys;
    }

    /** Returns the next piece, or null after the last. {@code writeMore} runs until it has one. */
    public @Nullable Bytes nextPiece(Runnable writeMore) {
        if (unread.isEmpty()) {
            while (!ended && to.size() < PIECE_BYTES) {
                writeMore.run();
            }
            unread = drain();
        }
        Bytes piece = unread.slice(0, Math.min(unread.size(), PIECE_BYTES_MAX));
        unread = unread.slice(piece.size(), unread.size());
        return piece.isEmpty() ? null : piece;
    }

    public Bytes drain() {
        Bytes written = to.bytes();
        to = new FieldEncoder();
        return written;
    }
}
