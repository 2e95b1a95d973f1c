package io.jangada.kv.internal.record;

import io.jangada.kv.Key;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.StoreState;
import io.jangada.kv.internal.record.StoredVersion.Previous;

import org.jspecify.annotations.Nullable;

/**
 * Reads the first version of a record in place. The writer reuses one for all heads that it
 * replaces, and copies their bytes into the new records, so a put decodes no object. Not
 * thread-safe.
 */
public final class EncodedVersion implements KeyVersion {
    private static final byte[] NONE = {};

    private final RecordInput in;
    private int start;
    private Key key = Key.EMPTY;
    private long createRevision;
    private long modRevision;
    private long version;
    private long lease;
    private int valueSize;
    long id;
    Previous previous = Previous.NONE;

    public EncodedVersion(CorruptionLatch corruption) {
        this(corruption.input(NONE, "a version of a key"));
    }

    EncodedVersion(RecordInput in) {
        this.in = in;
    }

    /**
     * Moves to the record of {@code KEYS} that lies in {@code bytes} from {@code from} up to {@code
     * to}.
     */
    public EncodedVersion read(Key of, byte[] bytes, int from, int to) {
        in.reset(bytes, from, to);
        start = from;
        readFields(of);
        in.check(in.hasRemaining() == (previous == Previous.NEXT));
        return this;
    }

    public EncodedVersion read(Key of, byte[] record) {
        return read(of, record, 0, record.length);
    }

    /** Lets go of the key, which may be long. */
    public void clear() {
        key = Key.EMPTY;
    }

    /** Leaves the input behind the version, where the older ones follow in {@code KEYS}. */
    EncodedVersion readFields(Key of) {
        int flags = in.getByte();
        key = of;
        previous = Records.previous(in, flags);
        id = in.getVarint();
        modRevision = in.getVarint();
        version = in.getVarint();
        in.check(id > 0 && modRevision >= StoreState.FIRST_WRITE_REVISION);
        createRevision = version == 0 ? 0 : modRevision - in.getVarint();
        valueSize = version == 0 ? 0 : in.getSize();
        lease = Records.lease(in, flags);
        in.skip(Records.isInline(valueSize) ? valueSize : 0);
        return this;
    }

    /**
     * @param loaded the value, if the caller has it and the record does not
     */
    public StoredVersion decode(@Nullable Value loaded) {
        return decode(
                loaded, previous == Previous.NEXT ? Value.wrap(in.copyFrom(in.position())) : null);
    }

    StoredVersion decode(@Nullable Value loaded, @Nullable Value older) {
        Value value = loaded;
        if (Records.isInline(valueSize)) {
            value = valueSize == 0 ? Value.EMPTY : Value.wrap(in.copyLast(valueSize));
        }
        return new StoredVersion(
                key,
                id,
                createRevision,
                modRevision,
                version,
                lease,
                valueSize,
                previous,
                older,
                value);
    }

    /** The encoded versions that follow this one. */
    RecordInput older() {
        return in;
    }

    /** Returns a copy of the whole record. */
    byte[] toArray() {
        return in.copyFrom(start);
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public long createRevision() {
        return createRevision;
    }

    @Override
    public long modRevision() {
        return modRevision;
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public long lease() {
        return lease;
    }

    @Override
    public int valueSize() {
        return valueSize;
    }

    @Override
    public boolean isTombstone() {
        return version == 0;
    }
}
