package io.jangada.client.cli.revert;

import com.google.protobuf.ByteString;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.client.cli.text.CommandException;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Iterator;

/** Reads a range of the cluster at one revision, a page at a time. */
final class StorePairs implements PairSource {
    private static final int FIRST_PAGE_KEYS = 16;
    private static final int PAGE_KEYS_MAX = 1000;

    /** A request limits only the keys, so each page is sized by the largest pair of the last. */
    private static final int PAGE_BYTES = 4 << 20;

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Client client;
    private final long revision;
    private @Nullable Range unread;
    private Iterator<KeyValue> page = Collections.emptyIterator();
    private long pageKeys = FIRST_PAGE_KEYS;

    StorePairs(Client client, Range range, long revision) {
        this.client = client;
        this.unread = range;
        this.revision = revision;
    }

    static boolean isCompacted(CallException failure) {
        return String.valueOf(failure.getMessage()).endsWith("has been compacted");
    }

    @Override
    public @Nullable KeyValue next() throws InterruptedException {
        if (!page.hasNext() && unread != null) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            readPage(unread);
        }
        return page.hasNext() ? page.next() : null;
    }

    private void readPage(Range range) {
        Result.Get result;
        try {
            result = client.get(Operation.Get.of(range).atRevision(revision).limit(pageKeys));
        } catch (CallException failure) {
            if (isCompacted(failure)) {
                throw new CommandException(
                        "revision "
                                + revision
                                + " was compacted while revert was reading it, and nothing was"
                                + " changed; run revert again, with --from if the history is gone");
            }
            throw failure;
        }
        page = result.kvs().iterator();
        unread =
                result.more()
                        ? Range.between(result.kvs().getLast().key().concat(ZERO), range.end())
                        : null;
        long largest = 1;
        for (KeyValue pair : result.kvs()) {
            largest = Math.max(largest, (long) pair.key().size() + pair.value().size());
        }
        pageKeys = Math.clamp(PAGE_BYTES / largest, 1, Math.min(4 * pageKeys, PAGE_KEYS_MAX));
    }
}
