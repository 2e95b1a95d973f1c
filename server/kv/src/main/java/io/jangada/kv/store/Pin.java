package io.jangada.kv.store;

import io.jangada.kv.KeyRange;
import io.jangada.kv.Page;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.view.StoreHistory;

/**
 * Pins a revision: its versions stay readable until the pin is closed, even if the revision is
 * compacted meanwhile. Any thread may read through a pin or close it. Pins never expire, so the
 * owner must limit how long it keeps one.
 */
public final class Pin implements AutoCloseable {
    private final StoreHistory history;
    private final RevisionPin pin;

    Pin(StoreHistory history, RevisionPin pin) {
        this.history = history;
        this.pin = pin;
    }

    /** The pinned revision. */
    public long revision() {
        return pin.revision();
    }

    /**
     * Reads at the pinned revision, ignoring the revision in {@code range} and any compaction. The
     * result reports the pinned revision.
     *
     * @throws IllegalStateException if the pin is closed
     */
    public Result.RangeResult range(Range range) {
        return history.view(pin).range(range, revision(), ResultBudget.unlimited());
    }

    /**
     * Reads the first keys of a range, in key order.
     *
     * @param limit the maximum number of keys
     * @param bytesMax the page ends once it has this many bytes, counting key, value and 256 for
     *     each pair
     * @param keysOnly whether to return empty values
     * @throws IllegalStateException if the pin is closed
     */
    public Page page(KeyRange keyRange, long limit, long bytesMax, boolean keysOnly) {
        return history.view(pin).page(keyRange, limit, bytesMax, keysOnly);
    }

    /** Releases the revision. Idempotent. */
    @Override
    public void close() {
        pin.close();
    }
}
