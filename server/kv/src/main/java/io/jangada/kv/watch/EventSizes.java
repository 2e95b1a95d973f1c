package io.jangada.kv.watch;

import io.jangada.kv.Event;
import io.jangada.kv.KeyValue;

/** The sizes by which batches of events are limited. */
final class EventSizes {
    /** The objects of one pair. */
    private static final long PAIR_OVERHEAD = 128;

    private EventSizes() {}

    /** The approximate size of an event in a response, including the previous value. */
    static long bytes(Event event) {
        KeyValue kv = event.kv();
        KeyValue prev = event.prev();
        return kv.key().size() + kv.value().size() + (prev == null ? 0L : prev.value().size());
    }

    /** The approximate heap that an event takes if it shares nothing with the store. */
    static long heapBytes(Event event) {
        KeyValue kv = event.kv();
        KeyValue prev = event.prev();
        return heapBytes(kv, kv.value().size())
                + (prev == null ? 0 : heapBytes(prev, prev.value().size()));
    }

    static long heapBytes(KeyValue pair, int valueSize) {
        return PAIR_OVERHEAD + pair.key().size() + valueSize;
    }
}
