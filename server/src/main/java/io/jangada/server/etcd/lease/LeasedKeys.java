package io.jangada.server.etcd.lease;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;

import io.jangada.frontend.streaming.MessageLayout;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Page;
import io.jangada.kv.Pin;
import io.jangada.kv.Span;
import io.jangada.kv.Store;
import io.jangada.server.etcd.rpc.ResponseMapper;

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
final class LeasedKeys implements MessageLayout.Elements, AutoCloseable {
    /** What is read at once, counting 256 bytes more for each key. */
    static final long PAGE_BYTES = 1 << 20;

    private final Store store;
    private final Pin pin;
    private final long lease;
    private final Key first;

    private Key end = Key.EMPTY;
    private int count;

    // The position of the current pass.
    private @Nullable Key nextPage;
    private Iterator<KeyValue> page = Collections.emptyIterator();
    private int index = -1;
    private Key current = Key.EMPTY;

    LeasedKeys(Store store, long lease, Key first) {
        this.store = store;
        this.pin = store.pin();
        this.lease = lease;
        this.first = first;
    }

    /** Measures the keys, up to the size of a message, and adds them to {@code layout}. */
    void addTo(MessageLayout layout, int fieldNumber) {
        end = findEnd();
        nextPage = first;
        long bytes = 0;
        int largest = 0;
        for (Key key = next(); key != null && bytes <= StreamedMessage.BYTES_MAX; key = next()) {
            count++;
            bytes += MessageLayout.fieldBytes(fieldNumber, key.size());
            largest = Math.max(largest, key.size());
        }
        nextPage = first;
        if (count > 0) {
            layout.addMeasured(fieldNumber, this, bytes, largest);
        }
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
            Page read = pin.page(Span.of(nextPage, end), Long.MAX_VALUE, PAGE_BYTES, true);
            page = read.kvs().iterator();
            nextPage = read.next();
        }
    }

    private Key moveTo(int at) {
        for (; index < at; index++) {
            current = requireNonNull(next());
        }
        return current;
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public int bytes(int at) {
        return moveTo(at).size();
    }

    @Override
    public Message load(int at) {
        return BytesValue.of(ResponseMapper.bytes(moveTo(at)));
    }

    @Override
    public void close() {
        pin.close();
    }
}
