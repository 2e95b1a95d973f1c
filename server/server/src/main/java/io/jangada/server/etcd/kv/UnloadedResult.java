package io.jangada.server.etcd.kv;

import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.state.ResultMemory;

import org.jspecify.annotations.Nullable;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a write without its long values, which stay pinned in the store while the response
 * waits for memory. Thread-safe; {@link #load} and {@link #close} may wait for the disk.
 */
final class UnloadedResult implements AutoCloseable {
    /** The heap of a pin. Dropping a shorter value would save nothing. */
    private static final int PIN_BYTES = 256;

    /** For each pair of the outline that lacks its value, a revision that has it. */
    private final IdentityHashMap<KeyValue, Pin> pins = new IdentityHashMap<>(1);

    private final Result.Answer outline;
    private boolean closed;

    /**
     * @param result has all its pairs on the heap
     */
    UnloadedResult(Result.Answer result, Store store) {
        outline = ResultMemory.mapPairs(result, pair -> unload(pair, store));
    }

    private KeyValue unload(KeyValue pair, Store store) {
        Pin pin =
                pair.value().size() > PIN_BYTES
                        ? store.pin(Math.max(pair.modRevision(), store.compactRevision()))
                        : null;
        if (pin == null) {
            return pair;
        }
        KeyValue withoutValue = KeyVersion.withValue(pair, Value.EMPTY);
        pins.put(withoutValue, pin);
        return withoutValue;
    }

    /** Returns the result with empty values, which must not reach a client. */
    Result.Answer outline() {
        return outline;
    }

    long heapBytes() {
        return ResultMemory.heapBytes(outline) + (long) PIN_BYTES * pins.size();
    }

    /** Returns null after {@link #close}, or if a value was compacted before it was pinned. */
    synchronized Result.@Nullable Answer load() {
        if (closed) {
            return null;
        }
        IdentityHashMap<KeyValue, KeyValue> loaded = new IdentityHashMap<>();
        for (Map.Entry<KeyValue, Pin> entry : pins.entrySet()) {
            KeyValue pair = entry.getKey();
            List<KeyValue> found = entry.getValue().range(Range.of(KeyRange.of(pair.key()))).kvs();
            if (found.isEmpty()
                    || found.getFirst().modRevision() != pair.modRevision()
                    || found.getFirst().version() != pair.version()) {
                return null;
            }
            loaded.put(pair, found.getFirst());
        }
        return ResultMemory.mapPairs(outline, pair -> loaded.getOrDefault(pair, pair));
    }

    @Override
    public synchronized void close() {
        closed = true;
        pins.values().forEach(Pin::close);
    }
}
