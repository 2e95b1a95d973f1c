package io.jangada.kv;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Pins a revision: its versions stay readable until the pin is closed, even if the revision is
 * compacted meanwhile. Any thread may read through a pin or close it. Pins never expire, so the
 * owner must limit how long it keeps one.
 */
public final class Pin implements AutoCloseable {

    private static final VarHandle CLOSED =
            VarHandles.field(MethodHandles.lookup(), "closed", boolean.class);

    private final VersionStorage storage;
    private final long revision;
    private volatile boolean closed;

    /** Takes over a pin that the caller has registered. */
    Pin(VersionStorage storage, long revision) {
        this.storage = storage;
        this.revision = revision;
    }

    /** The pinned revision. */
    public long revision() {
        return revision;
    }

    /**
     * Reads at the pinned revision, ignoring the revision in {@code range} and any compaction. The
     * result reports the pinned revision.
     *
     * @throws IllegalStateException if the pin is closed
     */
    public Result.RangeResult range(Range range) {
        return view().range(range, revision, ResultBudget.unlimited());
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
    public Page page(Span span, long limit, long bytesMax, boolean keysOnly) {
        return view().page(span, limit, bytesMax, keysOnly);
    }

    RevisionView view() {
        requireOpen();
        return new RevisionView(storage.reader(this), revision);
    }

    /** Returns another pin of this revision. No other thread may close this one meanwhile. */
    Pin duplicate() {
        requireOpen();
        storage.pins().retain(revision);
        return new Pin(storage, revision);
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the pin of revision " + revision + " is closed");
        }
    }

    /** Releases the revision. Idempotent. */
    @Override
    public void close() {
        if (CLOSED.compareAndSet(this, false, true)) {
            storage.pins().release(revision);
        }
    }
}
