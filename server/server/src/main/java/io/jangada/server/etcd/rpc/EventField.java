package io.jangada.server.etcd.rpc;

import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.kv.KeyValue;

import org.jspecify.annotations.Nullable;

/** An event as an element of a watch response. Used by one thread at a time. */
public final class EventField implements MessagePart {
    private static final Field EVENTS =
            new Field(WatchResponse.getDescriptor(), WatchResponse.EVENTS_FIELD_NUMBER);
    private static final Field TYPE = new Field(Event.getDescriptor(), Event.TYPE_FIELD_NUMBER);
    private static final Field KV = new Field(Event.getDescriptor(), Event.KV_FIELD_NUMBER);
    private static final Field PREV_KV =
            new Field(Event.getDescriptor(), Event.PREV_KV_FIELD_NUMBER);

    private final int type;
    private final PairField pair;
    private final @Nullable PairField previous;
    private final long contentBytes;

    public EventField(io.jangada.kv.Event event) {
        this.type = typeOf(event.kv());
        this.pair = new PairField(KV, event.kv());
        this.previous = event.prev() == null ? null : new PairField(PREV_KV, event.prev());
        this.contentBytes =
                TYPE.sizeOfNumber(type) + pair.bytes() + (previous == null ? 0 : previous.bytes());
    }

    /** Returns the {@link #bytes} of an event once it has values of these sizes. */
    public static long bytesOf(
            io.jangada.kv.Event outline, int valueBytes, int previousValueBytes) {
        long bytes =
                TYPE.sizeOfNumber(typeOf(outline.kv()))
                        + KV.sizeOfMessage(PairField.contentBytes(outline.kv(), valueBytes));
        if (outline.prev() != null) {
            bytes +=
                    PREV_KV.sizeOfMessage(
                            PairField.contentBytes(outline.prev(), previousValueBytes));
        }
        return EVENTS.sizeOfMessage(bytes);
    }

    private static int typeOf(KeyValue pair) {
        return pair.isTombstone() ? Event.EventType.DELETE_VALUE : Event.EventType.PUT_VALUE;
    }

    @Override
    public long bytes() {
        return EVENTS.sizeOfMessage(contentBytes);
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.beginMessage(EVENTS, contentBytes);
        out.writeNumber(TYPE, type);
        pair.writeTo(out);
        if (previous != null) {
            previous.writeTo(out);
        }
        out.endMessage(EVENTS);
    }
}
