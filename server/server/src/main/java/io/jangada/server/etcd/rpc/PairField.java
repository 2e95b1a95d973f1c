package io.jangada.server.etcd.rpc;

import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;

import org.jspecify.annotations.Nullable;

/**
 * A key-value pair as a field of a response or of an event. A value that is still on disk is read
 * when the field is first written. Used by one thread at a time.
 */
public final class PairField implements MessagePart {
    private static final Field KEY = fieldOfPair(io.jangada.api.mvccpb.KeyValue.KEY_FIELD_NUMBER);
    private static final Field CREATE_REVISION =
            fieldOfPair(io.jangada.api.mvccpb.KeyValue.CREATE_REVISION_FIELD_NUMBER);
    private static final Field MOD_REVISION =
            fieldOfPair(io.jangada.api.mvccpb.KeyValue.MOD_REVISION_FIELD_NUMBER);
    private static final Field VERSION =
            fieldOfPair(io.jangada.api.mvccpb.KeyValue.VERSION_FIELD_NUMBER);
    private static final Field VALUE =
            fieldOfPair(io.jangada.api.mvccpb.KeyValue.VALUE_FIELD_NUMBER);
    private static final Field LEASE =
            fieldOfPair(io.jangada.api.mvccpb.KeyValue.LEASE_FIELD_NUMBER);

    private final Field field;
    private final KeyVersion pair;
    private final int valueBytes;
    private final long contentBytes;
    private byte @Nullable [] value;

    public PairField(Field field, KeyValue pair) {
        this(field, pair, null, pair.valueSize());
    }

    /**
     * @param value begins with the value; null if {@code pair} has it
     */
    public PairField(Field field, KeyVersion pair, byte @Nullable [] value, int valueBytes) {
        this.field = field;
        this.pair = pair;
        this.value = value;
        this.valueBytes = valueBytes;
        this.contentBytes = contentBytes(pair, valueBytes);
    }

    private static Field fieldOfPair(int number) {
        return new Field(io.jangada.api.mvccpb.KeyValue.getDescriptor(), number);
    }

    /** Returns the size without tag and length that {@code pair} has with a value of this size. */
    static long contentBytes(KeyVersion pair, int valueBytes) {
        return KEY.sizeOfBytes(pair.key().size())
                + CREATE_REVISION.sizeOfNumber(pair.createRevision())
                + MOD_REVISION.sizeOfNumber(pair.modRevision())
                + VERSION.sizeOfNumber(pair.version())
                + VALUE.sizeOfBytes(valueBytes)
                + LEASE.sizeOfNumber(pair.lease());
    }

    @Override
    public long bytes() {
        return field.sizeOfMessage(contentBytes);
    }

    @Override
    public void writeTo(FieldWriter out) {
        if (value == null) {
            value = ((KeyValue) pair).value().array();
        }
        out.beginMessage(field, contentBytes);
        out.writeBytes(KEY, pair.key().array());
        out.writeNumber(CREATE_REVISION, pair.createRevision());
        out.writeNumber(MOD_REVISION, pair.modRevision());
        out.writeNumber(VERSION, pair.version());
        out.writeBytes(VALUE, value, valueBytes);
        out.writeNumber(LEASE, pair.lease());
        out.endMessage(field);
    }
}
