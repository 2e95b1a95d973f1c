package io.jangada.server.etcd.lease;

import static java.util.Objects.requireNonNull;

import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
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

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The keys of a lease with too many for the heap, as the elements of a response. They are read
 * twice, for the size and for the content, and both passes must agree. The store's index of a
 * lease's keys has no history, so it only gives the range, which is then read at a pinned revision.
 * Used by one thread at a time, which may wait for the disk.
 */
final class LeasedKeys implements AutoCloseable {
    /** What is read at once, counting {@link #KEY_OVERHEAD_BYTES} more for each key. */
    static final long PAGE_BYTES = 1 << 20;

    private static final int KEY_OVERHEAD_BYTES = 256;

    private static final Field KEYS =
            new Field(
                    LeaseTimeToLiveResponse.getDescriptor(),
                    LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER);

    record KeyField(Key key) implements MessagePart {
        @Override
        public long bytes() {
            return KEYS.sizeOfBytes(key.size());
        }

        @Override
        public void writeTo(FieldWriter out) {
            out.writeBytes(KEYS, key.array());
        }
    }

    private final Store store;
    private final Pin pin;
    private final long lease;
    private final Key first;

    private Key end = Key.EMPTY;

    // The position of the current pass.
    private @Nullable Key nextPage;
    private Iterator<KeyValue> page = Collections.emptyIterator();

    LeasedKeys(Store store, long lease, Key first) {
        this.store = store;
        this.pin = store.pin();
        this.lease = lease;
        this.first = first;
    }

    /** Whether further keys may follow {@code keys}, which were read as one page. */
    static boolean fillsPage(List<Key> keys) {
        long bytes = 0;
        for (Key key : keys) {
            bytes += KEY_OVERHEAD_BYTES + key.size();
        }
        return bytes >= PAGE_BYTES;
    }

    /** Measures the keys, up to the size of a message, and adds them to {@code layout}. */
    void addTo(MessageLayout layout) {
        end = findEnd();
        nextPage = first;
        int count = 0;
        long bytes = 0;
        int largest = 0;
        for (Key key = next(); key != null && bytes <= StreamedMessage.BYTES_MAX; key = next()) {
            count++;
            bytes += KEYS.sizeOfBytes(key.size());
            largest = Math.max(largest, key.size());
        }
        nextPage = first;
        layout.addMeasured(count, _ -> new KeyField(requireNonNull(next())), bytes, largest);
    }

    private Key findEnd() {
        Key after = first.successor();
        for (List<Key> keys = store.leasedKeys(lease, after, PAGE_BYTES);
                !keys.isEmpty();
                keys = store.leasedKeys(lease, after, PAGE_BYTES)) {
            after = keys.getLast().successor();
        }
        return after;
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

    @Override
    public void close() {
        pin.close();
    }
}
