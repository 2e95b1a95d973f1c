package io.jangada.database.internal.snapshot;

import io.jangada.database.internal.codec.AuthCodec;
import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.kv.EventOrder;
import io.jangada.kv.Histories;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the records that {@link StoreSnapshotWriter} writes, from pieces that may end at any byte.
 * It accepts only canonical input, and buffers only the bytes from the first incomplete record on.
 */
public final class StoreSnapshotReader {

    /**
     * Receives the records in order: the event orders, users and roles if present, the header, the
     * leases, the versions.
     */
    public interface Sink {
        default void eventOrder(EventOrder order) {}

        default void auth(AuthStore.State state) {}

        void header(StoreSnapshotHeader header);

        default void lease(Lease lease) {}

        void version(KeyValue version);
    }

    private final Sink sink;

    /** The bytes from the first incomplete record on. */
    private ByteBuffer buffer = ByteBuffer.allocate(1024);

    private @Nullable Key previousKey;
    private Histories histories = Histories.NONE;
    private boolean authRead;
    private boolean headerRead;

    /** The number of lease records still to come. */
    private long leasesLeft;

    private boolean ended;

    public StoreSnapshotReader(Sink sink) {
        this.sink = sink;
    }

    /** Parses the next piece; throws {@link IllegalArgumentException} if it is malformed. */
    public void take(Bytes piece) {
        if (buffer.remaining() < piece.size()) {
            int size = Math.max(2 * buffer.capacity(), buffer.position() + piece.size());
            buffer = ByteBuffer.allocate(size).put(buffer.flip());
        }
        piece.writeTo(buffer);
        buffer.flip();
        while (buffer.remaining() >= Integer.BYTES) {
            int size = buffer.getInt(buffer.position());
            if (size < 0) {
                throw malformed("negative record size " + size);
            }
            if (size > buffer.remaining() - Integer.BYTES) {
                break;
            }
            int start = buffer.position() + Integer.BYTES;
            // The decoder copies whatever outlasts the record.
            readRecord(Bytes.owned(buffer.array()).slice(start, start + size));
            buffer.position(start + size);
        }
        if (buffer.position() > 0) {
            buffer.compact();
        } else { // Compacting would copy a large incomplete record onto itself, for each piece.
            buffer.position(buffer.limit()).limit(buffer.capacity());
        }
    }

    private void readRecord(Bytes bytes) {
        FieldDecoder from = new FieldDecoder(bytes, StoreSnapshotReader::malformed);
        if (ended) {
            throw from.malformed("a record follows the end marker");
        }
        int type = !headerRead && histories.current() == null && !bytes.isEmpty() ? bytes.at(0) : 0;
        int preamble = authRead ? 0 : type;
        if (preamble == StoreSnapshotWriter.EVENT_ORDER) {
            from.oneByte();
            sink.eventOrder(readEventOrder(from));
        } else if (preamble == StoreSnapshotWriter.EVENT_ORDER_RUNS) {
            from.oneByte();
            sink.eventOrder(readEventOrderRuns(from));
        } else if (preamble == StoreSnapshotWriter.AUTH) {
            from.oneByte();
            authRead = true;
            sink.auth(AuthCodec.readState(from));
        } else if (type == StoreSnapshotWriter.HISTORIES) {
            from.oneByte();
            readHistories(from);
        } else if (!headerRead) {
            readHeader(from);
            headerRead = true;
        } else if (leasesLeft > 0) {
            leasesLeft--;
            sink.lease(new Lease(from.signed(), from.signed(), from.signed(), from.signed()));
        } else if (from.remaining() > 0) {
            sink.version(readVersion(from));
        } else {
            ended = true;
        }
        from.requireEnd();
    }

    private static EventOrder readEventOrder(FieldDecoder from) {
        long revision = from.signed();
        int count = from.count();
        if (count > StoreSnapshotWriter.LISTED_RANKS_MAX) {
            throw from.malformed("an event order lists " + count + " ranks instead of runs");
        }
        List<Integer> ranks = new ArrayList<>();
        while (ranks.size() < count) {
            ranks.add(Math.clamp(from.unsigned(), -1, count));
        }
        return EventOrder.ofRanks(revision, ranks);
    }

    private static EventOrder readEventOrderRuns(FieldDecoder from) {
        long revision = from.signed();
        List<EventOrder.Run> runs =
                from.list(() -> new EventOrder.Run(readInt(from), readInt(from)));
        EventOrder order = new EventOrder(revision, runs);
        if (order.runs().size() != runs.size()
                || order.size() <= StoreSnapshotWriter.LISTED_RANKS_MAX) {
            throw from.malformed("the runs of an event order are not in their canonical form");
        }
        return order;
    }

    private static int readInt(FieldDecoder from) {
        return Math.clamp(from.unsigned(), -1, Integer.MAX_VALUE);
    }

    private void readHistories(FieldDecoder from) {
        histories = Histories.decode(from.value().buffer());
        if (histories.current() == null) {
            throw from.malformed("the record of histories is empty");
        }
    }

    private void readHeader(FieldDecoder from) {
        int version = from.oneByte();
        if (version != StoreSnapshotWriter.VERSION
                && version != StoreSnapshotWriter.VERSION_WITH_LEASES) {
            throw from.malformed("unknown format version " + version);
        }
        boolean full = from.flags(StoreSnapshotWriter.FULL) != 0;
        long revision = from.signed();
        long compactRevision = from.signed();
        boolean leased = version == StoreSnapshotWriter.VERSION_WITH_LEASES;
        long leaseKeeper = leased ? from.signed() : 0;
        long leaseGrants = leased ? from.signed() : 0;
        leasesLeft = leased ? from.signed() : 0;
        StoreSnapshotHeader header =
                new StoreSnapshotHeader(
                        revision,
                        compactRevision,
                        full,
                        leaseKeeper,
                        leaseGrants,
                        leasesLeft,
                        histories);
        if (header.hasLeases() != leased || leasesLeft < 0) {
            throw from.malformed(
                    "invalid lease fields in the header, with a lease count of " + leasesLeft);
        }
        sink.header(header);
    }

    private KeyValue readVersion(FieldDecoder from) {
        int flags = from.flags(StoreSnapshotWriter.DELETION | StoreSnapshotWriter.SAME_KEY);
        Key key = readKey(flags, from);
        long modRevision = from.signed();
        if ((flags & StoreSnapshotWriter.DELETION) != 0) {
            return KeyValue.tombstone(key, modRevision);
        }
        long createRevision = from.signed();
        long version = from.signed();
        long lease = from.signed();
        Value value = from.value();
        if (version == 0) {
            throw from.malformed("a live key has version 0");
        }
        return new KeyValue(key, createRevision, modRevision, version, value, lease);
    }

    private Key readKey(int flags, FieldDecoder from) {
        boolean same = (flags & StoreSnapshotWriter.SAME_KEY) != 0;
        Key before = previousKey;
        Key key = same ? before : from.key();
        if (key == null || (!same && before != null && key.equals(before))) {
            throw from.malformed("the same-key flag does not match the previous key");
        }
        previousKey = key;
        return key;
    }

    /** Ends the input; throws {@link IllegalArgumentException} if the snapshot is incomplete. */
    public void end() {
        if (!ended || buffer.position() > 0) {
            throw malformed("unexpected end of input");
        }
    }

    private static IllegalArgumentException malformed(String what) {
        return new IllegalArgumentException("malformed snapshot: " + what);
    }
}
