package io.jangada.server.etcd.kv;

import com.google.protobuf.Message;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Page;
import io.jangada.kv.Pin;
import io.jangada.kv.Range;
import io.jangada.kv.Span;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.streaming.MessageLayout;
import io.jangada.server.streaming.StreamedMessage;

import java.util.List;
import java.util.Objects;

/**
 * The pairs of a range in key order, in constant memory. It reads the range page by page, once to
 * measure the response and again to send it. Used by one thread at a time.
 */
final class PagedPairs implements MessageLayout.Elements {
    /** A page ends with the pair that reaches this size, counting 256 bytes more for each pair. */
    static final long PAGE_BYTES = 128 << 10;

    private final Pin pin;
    private final Range range;
    private final int count;

    private List<KeyValue> page = List.of();
    private int pageStart;
    private Span remaining;

    /** The keys and values of this pass so far. */
    private long contentBytes;

    /**
     * @param count how many of the range's first keys to return; at most all
     */
    PagedPairs(Pin pin, Range range, int count) {
        this.pin = pin;
        this.range = range;
        this.count = count;
        this.remaining = range.span();
    }

    static boolean supports(Range range) {
        return range.sort().isByKey() && range.filter().isNone();
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public int bytes(int index) {
        return ResultLayout.pairBytes(pair(index));
    }

    @Override
    public Message load(int index) {
        return ResponseMapper.keyValue(pair(index));
    }

    private KeyValue pair(int index) {
        if (index < pageStart) {
            page = List.of();
            pageStart = 0;
            remaining = range.span();
            contentBytes = 0;
        }
        while (index >= pageStart + page.size()) {
            readNextPage();
        }
        return page.get(index - pageStart);
    }

    private void readNextPage() {
        if (contentBytes > StreamedMessage.BYTES_MAX) {
            throw KvResponder.messageTooLarge();
        }
        pageStart += page.size();
        Page next = pin.page(remaining, count - pageStart, PAGE_BYTES, range.keysOnly());
        page = next.kvs();
        if (pageStart + page.size() < count) {
            remaining = new Span(Objects.requireNonNull(next.next()), remaining.end());
        }
        for (KeyValue pair : page) {
            contentBytes += (long) pair.key().size() + pair.value().size();
        }
    }
}
