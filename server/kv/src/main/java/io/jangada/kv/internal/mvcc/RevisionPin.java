package io.jangada.kv.internal.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/** One holder's entry in a {@link PinRegistry}. Any thread may close it, more than once. */
public final class RevisionPin implements AutoCloseable {
    private static final VarHandle CLOSED =
            VarHandles.field(MethodHandles.lookup(), "closed", boolean.class);

    private final VersionStorage storage;
    private final long revision;
    private volatile boolean closed;

    /** Takes over a pin that the caller has registered. */
    public RevisionPin(VersionStorage storage, long revision) {
        this.storage = storage;
        this.revision = revision;
    }

    public long revision() {
        return revision;
    }

    public RevisionView view() {
        requireOpen();
        return new RevisionView(storage.reader(this), revision);
    }

    /** Returns another pin of this revision. No other thread may close this one meanwhile. */
    public RevisionPin duplicate() {
        requireOpen();
        storage.pins().retain(revision);
        return new RevisionPin(storage, revision);
    }

    public void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the pin of revision " + revision + " is closed");
        }
    }

    @Override
    public void close() {
        if (CLOSED.compareAndSet(this, false, true)) {
            storage.pins().release(revision);
        }
    }
}
