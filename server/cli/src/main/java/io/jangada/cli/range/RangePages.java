package io.jangada.cli.range;

import com.google.protobuf.ByteString;

import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;

/**
 * Reads a range at one revision, in pages of bounded bytes. A request can limit only the keys, so
 * each page is sized by the last, and one that turns out too large is requested again with fewer
 * keys. A page of one pair may have any size.
 */
public final class RangePages {
    private static final int FIRST_PAGE_KEYS = 16;
    private static final int GROWTH = 4;
    private static final int PAGE_BYTES_DEFAULT = 4 << 20;

    /** The objects of a pair, beside its key and value. */
    private static final int PAIR_OVERHEAD_BYTES = 128;

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Client client;
    private final int pageBytesMax;
    private Operation.@Nullable Get unread;
    private long pageKeys = FIRST_PAGE_KEYS;

    /** {@link #supports} must accept {@code get}. */
    public RangePages(Client client, Operation.Get get, int pageBytesMax) {
        this.client = client;
        this.unread = get;
        this.pageBytesMax = pageBytesMax;
    }

    /** Reads pages of 4 MiB, or less on a small heap. */
    public RangePages(Client client, Operation.Get get) {
        this(client, get, Math.min(PAGE_BYTES_DEFAULT, bytesThatFitTheHeap()));
    }

    /** A response of short pairs takes many times its size once it is parsed. */
    public static int bytesThatFitTheHeap() {
        return Math.clamp(Runtime.getRuntime().maxMemory() / 16, 1, Integer.MAX_VALUE);
    }

    /** Whether the result is in ascending key order, so that a page can start after the last. */
    public static boolean supports(Operation.Get get) {
        return get.sort() == Operation.Sort.KEY && get.order() != Operation.Order.DESCENDING;
    }

    public boolean hasNext() {
        return unread != null;
    }

    /** Reads the next page. After a failure, another call continues at the same key. */
    public Result.Get next() {
        Operation.Get rest = Objects.requireNonNull(unread, "the range has no more pages");
        Result.Get page = read(rest);
        int keys = page.kvs().size();
        if (!page.more() || keys == rest.limit()) {
            unread = null;
            return page;
        }
        unread = after(rest, page);
        long bytes = 0;
        for (KeyValue pair : page.kvs()) {
            bytes += PAIR_OVERHEAD_BYTES + pair.key().size() + pair.value().size();
        }
        // Aiming at half the limit leaves room for larger pairs.
        pageKeys = Math.clamp(pageBytesMax / 2L * keys / bytes, 1, GROWTH * pageKeys);
        return page;
    }

    private Result.Get read(Operation.Get rest) {
        if (rest.limit() > 0) {
            pageKeys = Math.min(pageKeys, rest.limit());
        }
        for (; pageKeys > 1; pageKeys = Math.ceilDiv(pageKeys, GROWTH)) {
            Optional<Result.Get> page = client.getIfAtMost(rest.limit(pageKeys), pageBytesMax);
            if (page.isPresent()) {
                return page.get();
            }
        }
        return client.get(rest.limit(1));
    }

    private static Operation.Get after(Operation.Get get, Result.Get page) {
        return new Operation.Get(
                new Range(page.kvs().getLast().key().concat(ZERO), get.range().end()),
                get.limit() > 0 ? get.limit() - page.kvs().size() : 0,
                get.revision() > 0 ? get.revision() : page.header().revision(),
                get.sort(),
                get.order(),
                get.serializable(),
                get.keysOnly(),
                get.countOnly(),
                get.bounds());
    }
}
