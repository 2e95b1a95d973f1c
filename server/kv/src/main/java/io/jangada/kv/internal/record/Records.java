package io.jangada.kv.internal.record;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Lease;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.record.StoredVersion.Previous;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys and the encodings of a store's records in an engine; {@code kv/DESIGN.md} lists them.
 */
@SuppressWarnings("MutablePublicArray") // an engine takes its keys as arrays, and changes none
public final class Records {

    /** The format of the releases up to 0.7.0. */
    private static final int FORMAT_1 = 1;

    private static final int FORMAT_2 = 2;

    /** The key of a value has this much of its version's key, which bounds the engine's index. */
    private static final int VALUE_KEY_PREFIX_BYTES_MAX = 256;

    /** A value up to this size is stored in the records of its version. */
    public static final int INLINE_VALUE_BYTES_MAX = 64;

    /** In {@code CHANGES}, the slot of a revision's {@link Summary}. A change's slot is its id. */
    public static final long SUMMARY_SLOT = 0;

    /** In {@code CHANGES}, the first slot of the copies that give a restored revision its order. */
    public static final long FIRST_COPY_SLOT = 1L << 62;

    public static final byte[] COMMIT_KEY = {0, 'c'};
    public static final byte[] GARBAGE_KEY = {0, 'g'};
    public static final byte[] HISTORIES_KEY = {0, 'h'};
    public static final byte[] MIGRATION_KEY = {0, 'm'};

    private static final int HEAD = 'k';
    private static final int HISTORY = 'h';
    private static final int LEASE = 'l';
    private static final int EVENT_ORDER = 'o';

    static final byte[] HISTORY_END = {HISTORY + 1};
    public static final byte[] HEADS_END = {HEAD + 1};
    public static final byte[] LEASES_START = {0, LEASE};
    public static final byte[] LEASES_END = {0, LEASE + 1};
    public static final byte[] EVENT_ORDERS_START = {0, EVENT_ORDER};
    public static final byte[] EVENT_ORDERS_END = {0, EVENT_ORDER + 1};

    private static final int HAS_PREVIOUS = 1;
    private static final int HAS_LEASE = 2;
    private static final int PREVIOUS_IS_NEXT = 4;

    /** Enough for the numbers of most versions and leases. */
    private static final int NUMBERS_BYTES = 32;

    /** A key of {@code CHANGES}. */
    public record Position(long revision, long slot) implements Comparable<Position> {

        public static Position of(StoredVersion version) {
            return new Position(version.modRevision(), version.id());
        }

        public static Position startOf(long revision) {
            return new Position(revision, SUMMARY_SLOT);
        }

        public Position next() {
            return new Position(revision, slot + 1);
        }

        public boolean isSummary() {
            return slot == SUMMARY_SLOT;
        }

        public boolean isCopy() {
            return slot >= FIRST_COPY_SLOT;
        }

        public byte[] key() {
            return changeKey(revision, slot);
        }

        @Override
        public int compareTo(Position other) {
            int order = Long.compare(revision, other.revision);
            return order == 0 ? Long.compare(slot, other.slot) : order;
        }
    }

    /**
     * A version as {@code CHANGES} holds it.
     *
     * @param replaced the version before it, of which only the id, the revision, the value's size
     *     and whether it is a tombstone are known; null if there was none
     * @param summary that of its revision, if it is the only change and stands in for that record
     */
    public record Change(
            StoredVersion version, @Nullable StoredVersion replaced, @Nullable Summary summary) {}

    /**
     * What is known of a whole revision.
     *
     * @param discardedBytes the cumulative bytes that a compaction at it discards
     * @param reordered whether its events are the copies from {@link #FIRST_COPY_SLOT} on
     */
    public record Summary(long changes, long discardedBytes, boolean reordered) {}

    /**
     * The commit record: the store's state, and the id of the next version.
     *
     * @param usesFormat2 false in a store of format 1 that no writer has opened since
     */
    public record Commit(StoreState state, long nextId, boolean usesFormat2) {}

    private final CorruptionLatch corruption;

    /** Creates a decoder that reports to {@code corruption}. */
    public Records(CorruptionLatch corruption) {
        this.corruption = corruption;
    }

    public static byte[] headKey(Key key) {
        byte[] headKey = new byte[1 + key.size()];
        headKey[0] = HEAD;
        System.arraycopy(key.array(), 0, headKey, 1, key.size());
        return headKey;
    }

    public static Key keyOfHead(byte[] headKey) {
        return Key.wrap(Arrays.copyOfRange(headKey, 1, headKey.length));
    }

    /** The key of the version that the one with this revision and id replaced. */
    public static byte[] historyKey(Key key, long revision, long id) {
        int sizeBytes =
                Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(key.size() | 1), 7);
        int bytes = 1 + sizeBytes + key.size() + 2 * Long.BYTES;
        return putHistoryKey(new RecordOutput(bytes), key, revision, id).toArray();
    }

    static RecordOutput putHistoryKey(RecordOutput out, Key key, long revision, long id) {
        out.putByte(HISTORY).putVarint(key.size()).putBytes(key.array());
        return out.putLong(revision).putLong(id);
    }

    public static byte[] historyKey(StoredVersion successor) {
        return historyKey(successor.key(), successor.modRevision(), successor.id());
    }

    /** The id in a key that {@link #historyKey} returned. */
    public static long successorId(byte[] historyKey) {
        return ByteBuffer.wrap(historyKey).getLong(historyKey.length - Long.BYTES);
    }

    public static byte[] leasedKey(long lease, Key key) {
        return new RecordOutput(1 + Long.BYTES + key.size())
                .putByte(LEASE)
                .putLong(lease)
                .putBytes(key.array())
                .toArray();
    }

    public static byte[] leasedKeysEnd(long lease) {
        return KeyRange.prefix(Key.wrap(leasedKey(lease, Key.EMPTY))).end().array();
    }

    public static Key keyOfLeased(byte[] leasedKey) {
        return Key.wrap(Arrays.copyOfRange(leasedKey, 1 + Long.BYTES, leasedKey.length));
    }

    public static byte[] valueKey(long id) {
        byte[] key = new byte[Long.BYTES];
        RecordOutput.LONG.set(key, 0, id);
        return key;
    }

    /** The key of a value in {@code ORDERED_VALUES}. */
    public static byte[] valueKey(Key key, long id) {
        int prefix = Math.min(key.size(), VALUE_KEY_PREFIX_BYTES_MAX);
        byte[] valueKey = Arrays.copyOf(key.array(), prefix + Long.BYTES);
        RecordOutput.LONG.set(valueKey, prefix, id);
        return valueKey;
    }

    /** The key of the {@link Position} with these numbers. */
    public static byte[] changeKey(long revision, long slot) {
        byte[] key = new byte[2 * Long.BYTES];
        RecordOutput.LONG.set(key, 0, revision);
        RecordOutput.LONG.set(key, Long.BYTES, slot);
        return key;
    }

    public static byte[] leaseKey(long id) {
        return new RecordOutput(2 + Long.BYTES).putBytes(LEASES_START).putLong(id).toArray();
    }

    public static byte[] eventOrderKey(long revision) {
        return new RecordOutput(2 + Long.BYTES)
                .putBytes(EVENT_ORDERS_START)
                .putLong(revision)
                .toArray();
    }

    public Position position(byte[] changeKey) {
        RecordInput in = corruption.input(changeKey, "the key of a change");
        Position position = new Position(in.getLong(), in.getLong());
        in.end();
        return position;
    }

    /** Encodes a version and the older ones in its record. */
    public static byte[] encode(StoredVersion version) {
        RecordOutput out = new RecordOutput(NUMBERS_BYTES);
        putVersion(out, version, version.id(), version.previous(), version.value());
        if (version.previous() == Previous.NEXT) {
            out.putBytes(requireNonNull(version.older()).array());
        }
        return out.toArray();
    }

    /**
     * @param value may be null unless it {@linkplain #isInline is inline}
     */
    static RecordOutput putVersion(
            RecordOutput out,
            KeyVersion version,
            long id,
            Previous previous,
            @Nullable Value value) {
        int valueSize = version.valueSize();
        out.putByte(flags(previous, version.lease()))
                .putVarint(id)
                .putVarint(version.modRevision())
                .putVarint(version.version());
        if (!version.isTombstone()) {
            out.putVarint(version.modRevision() - version.createRevision()).putVarint(valueSize);
        }
        if (version.lease() != 0) {
            out.putLong(version.lease());
        }
        if (isInline(valueSize)) {
            out.putBytes(requireNonNull(value).array());
        }
        return out;
    }

    /** Whether a value is part of its version's records, and has none of its own. */
    public static boolean isInline(int valueSize) {
        return valueSize <= INLINE_VALUE_BYTES_MAX;
    }

    static int flags(Previous previous, long lease) {
        int leased = lease == 0 ? 0 : HAS_LEASE;
        return switch (previous) {
            case NONE -> leased;
            case APART -> leased | HAS_PREVIOUS;
            case NEXT -> leased | HAS_PREVIOUS | PREVIOUS_IS_NEXT;
        };
    }

    static Previous previous(RecordInput in, int flags) {
        int place = flags & ~HAS_LEASE;
        in.check(place <= HAS_PREVIOUS || place == (HAS_PREVIOUS | PREVIOUS_IS_NEXT));
        return place == 0 ? Previous.NONE : place == HAS_PREVIOUS ? Previous.APART : Previous.NEXT;
    }

    static long lease(RecordInput in, int flags) {
        return (flags & HAS_LEASE) == 0 ? 0 : in.getLong();
    }

    public StoredVersion version(Key key, byte[] record) {
        return new EncodedVersion(corruption).read(key, record).decode(null);
    }

    /** The version after {@code newer} in its record of {@code KEYS}; null after the last one. */
    public @Nullable StoredVersion older(StoredVersion newer) {
        return newer.previous() == Previous.NEXT ? OlderVersions.read(newer, corruption) : null;
    }

    /** From {@code first} on, its record's newest version before {@code end}, or else its last. */
    public StoredVersion descend(StoredVersion first, Position end) {
        StoredVersion version = first;
        while (version.previous() == Previous.NEXT && !version.isBefore(end)) {
            version = OlderVersions.read(version, corruption);
        }
        return version;
    }

    /** Encodes a {@link Change} without a summary. */
    static RecordOutput putChange(
            RecordOutput out,
            KeyValue pair,
            long id,
            Previous previous,
            @Nullable EncodedVersion replaced) {
        out.putVarint(pair.key().size()).putBytes(pair.key().array());
        putVersion(out, pair, id, previous, pair.value());
        if (replaced != null) {
            out.putVarint(id - replaced.id)
                    .putVarint(pair.modRevision() - replaced.modRevision())
                    .putVarint(replaced.isTombstone() ? 0 : replaced.valueSize() + 1L);
        }
        return out;
    }

    public Change change(Position position, byte[] record) {
        RecordInput in = corruption.input(record, "a change");
        Key key = Key.wrap(in.getBytes(in.getSize()));
        StoredVersion version = new EncodedVersion(in).readFields(key).decode(null, null);
        in.check(version.modRevision() == position.revision);
        in.check(version.id() == position.slot || position.isCopy());
        StoredVersion replaced = null;
        if (version.hasPrevious()) {
            long id = version.id() - in.getVarint();
            long mod = version.modRevision() - in.getVarint();
            int size = in.getSize();
            replaced =
                    StoredVersion.alone(
                            key, id, 0, mod, Math.min(size, 1), 0, Math.max(size - 1, 0), null);
        }
        Summary summary = in.hasRemaining() ? readSummary(in) : null;
        in.check(summary == null || summary.changes == 1);
        in.end();
        return new Change(version, replaced, summary);
    }

    public static byte[] encode(Summary summary) {
        return putSummary(
                        new RecordOutput(NUMBERS_BYTES),
                        summary.changes,
                        summary.discardedBytes,
                        summary.reordered)
                .toArray();
    }

    static RecordOutput putSummary(
            RecordOutput out, long changes, long discardedBytes, boolean reordered) {
        return out.putVarint(changes).putVarint(discardedBytes).putByte(reordered ? 1 : 0);
    }

    public Summary summary(byte[] record) {
        RecordInput in = corruption.input(record, "the summary of a revision");
        Summary summary = readSummary(in);
        in.end();
        return summary;
    }

    private static Summary readSummary(RecordInput in) {
        return new Summary(in.getVarint(), in.getVarint(), in.getByte() != 0);
    }

    public static byte[] encode(Lease lease) {
        return new RecordOutput(NUMBERS_BYTES)
                .putLong(lease.id())
                .putVarint(lease.number())
                .putVarint(lease.ttl())
                .putVarint(lease.remaining())
                .toArray();
    }

    public Lease lease(byte[] record) {
        RecordInput in = corruption.input(record, "a lease");
        Lease lease = new Lease(in.getLong(), in.getVarint(), in.getVarint(), in.getVarint());
        in.end();
        return lease;
    }

    public static byte[] encode(Commit commit) {
        StoreState state = commit.state;
        return new RecordOutput(2 * NUMBERS_BYTES)
                .putVarint(commit.usesFormat2 ? FORMAT_2 : FORMAT_1)
                .putVarint(commit.nextId)
                .putVarint(state.revision())
                .putZigZag(state.compactRevision())
                .putVarint(state.keyOrderUntil())
                .putByte(state.full() ? 1 : 0)
                .putVarint(state.totals().keys())
                .putVarint(state.totals().writtenBytes())
                .putVarint(state.totals().compactedBytes())
                .putVarint(state.totals().replacedBytes())
                .putLong(state.leaseKeeper())
                .putVarint(state.leaseGrants())
                .putVarint(state.leaseCount())
                .toArray();
    }

    public Commit commit(byte[] record) {
        RecordInput in = corruption.input(record, "the commit record");
        long format = in.getVarint();
        if (format > FORMAT_2) {
            throw EngineException.failure(
                    "the store has format version %d, but this release reads only up to version %d; start the release that wrote it"
                            .formatted(format, FORMAT_2),
                    null);
        }
        long nextId = in.getVarint();
        StoreState state =
                new StoreState(
                        in.getVarint(),
                        in.getZigZag(),
                        in.getVarint(),
                        in.getByte() != 0,
                        new SizeAccounting.Totals(
                                in.getVarint(), in.getVarint(), in.getVarint(), in.getVarint()),
                        in.getLong(),
                        in.getVarint(),
                        in.getVarint());
        in.check(format >= FORMAT_1 && nextId >= 1 && state.revision() >= 1);
        in.check(state.compactRevision() >= -1 && state.compactRevision() <= state.revision());
        in.end();
        return new Commit(state, nextId, format == FORMAT_2);
    }
}
