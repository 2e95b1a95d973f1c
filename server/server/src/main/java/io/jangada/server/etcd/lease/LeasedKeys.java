package io.jangada.server.etcd.lease;

import static java.util.Objects.requireNonNull;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Page;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.rpc.PreparedResponse;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The keys of a lease, as the elements of a response. If they are too many for the heap, they are
 * read twice, for the size and for the content, and both passes must agree. The store's index of a
 * lease's keys has no history, so it only gives the range, which is then read at a pinned revision.
 * Used by one thread at a time, which may wait for the disk.
 */
final class LeasedKeys {
    /** What is read at once, counting {@link #KEY_OVERHEAD_BYTES} more for each key. */
    private static final long PAGE_BYTES = 1 << 20;

    private static final int KEY_OVERHEAD_BYTES = 256;

    /** The heap of a loaded key, beyond its bytes. */
    private static final int KEY_HEAP_BYTES = 128;

    private static final Field KEYS =
            new Field(
                    LeaseTimeToLiveResponse.getDescriptor(),
                    LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER);

    private record KeyField(Key key) implements MessagePart {
        @Override
        public long bytes() {
            return KEYS.sizeOfBytes(key.size());
        }

        @Override
        public void writeTo(FieldWriter out) {
            out.writeBytes(KEYS, key.array());
        }
    }

    private final Pin pin;
    private final long lease;
    private final Key end;
    private @Nullable Key nextPage;
    private Iterator<KeyValue> page = Collections.emptyIterator();

    /** Starts one pass over the keys. */
    private LeasedKeys(Pin pin, long lease, KeyRange range) {
        this.pin = pin;
        this.lease = lease;
        this.nextPage = range.key();
        this.end = range.end();
    }

    /** Returns {@code head} with the keys of its lease, or throws the call's error. */
    static PreparedResponse respond(CallContext call, Store store, LeaseTimeToLiveResponse head) {
        long lease = head.getID();
        MessageLayout layout = new MessageLayout().addFields(head);
        List<Key> keys = store.leasedKeys(lease, Key.EMPTY, PAGE_BYTES);
        long keyBytes = keys.stream().mapToLong(Key::size).sum();
        if (keyBytes + (long) KEY_OVERHEAD_BYTES * keys.size() < PAGE_BYTES) {
            layout.addElements(keys.size(), i -> new KeyField(keys.get(i)));
            return PreparedResponse.ofLoaded(
                    call, layout, keyBytes + (long) KEY_HEAP_BYTES * keys.size());
        }
        Pin pin = store.pin();
        try {
            addAll(
                    layout,
                    pin,
                    lease,
                    KeyRange.of(keys.getFirst(), findEnd(store, lease, keys.getFirst())));
            return PreparedResponse.streamed(
                    layout, PAGE_BYTES, call.blockingExecutor(), pin::close);
        } catch (RuntimeException | OutOfMemoryError failure) {
            pin.close();
            throw failure;
        }
    }

    private static Key findEnd(Store store, long lease, Key first) {
        Key after = first.successor();
        for (List<Key> keys = store.leasedKeys(lease, after, PAGE_BYTES);
                !keys.isEmpty();
                keys = store.leasedKeys(lease, after, PAGE_BYTES)) {
            after = keys.getLast().successor();
        }
        return after;
    }

    private static void addAll(MessageLayout layout, Pin pin, long lease, KeyRange range) {
        int count = 0;
        long bytes = 0;
        int largest = 0;
        LeasedKeys measured = new LeasedKeys(pin, lease, range);
        for (Key key = measured.next(); key != null; key = measured.next()) {
            count++;
            bytes += KEYS.sizeOfBytes(key.size());
            largest = Math.max(largest, key.size());
            if (layout.bytes() + bytes > StreamedMessage.BYTES_MAX) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "etcdserver: the keys of the lease exceed the 2 GiB of a protobuf"
                                        + " message; ask without keys")
                        .asRuntimeException();
            }
        }
        LeasedKeys sent = new LeasedKeys(pin, lease, range);
        layout.addMeasured(count, _ -> new KeyField(requireNonNull(sent.next())), bytes, largest);
    }

    private @Nullable Key next() {
        while (true) {
            while (page.hasNext()) {
                KeyValue pair = page.next();
                if (pair.lease() == lease) {
                    return pair.key();
                }
            }
            if (nextPage == null) {
                return null;
            }
            Page read = pin.page(KeyRange.of(nextPage, end), Long.MAX_VALUE, PAGE_BYTES, true);
            page = read.kvs().iterator();
            nextPage = read.next();
        }
    }
}
