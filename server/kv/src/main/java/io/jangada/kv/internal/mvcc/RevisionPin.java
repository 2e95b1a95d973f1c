package io.jangada.kv.internal.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/** One holder's entry in a {@link PinRegistry}. Any thread may close it, more than once. */
public final class RevisionPin implements AutoCloseable {
    private static final VarHandle CLOSED =
            VarHandles.field(MethodHandles.lookup(), "closed", boolean.class);

    private final PinRegistry pins;
    private final long revision;
    private volatile boolean closed;

    /** Takes over a pin that the caller has registered. */
    public RevisionPin(PinRegistry pins, long revision) {
        this.pins = pins;
        this.revision = revision;
    }

    public long revision() {
        return revision;
    }

    /** Returns another pin of this revision. No other thread may close this one meanwhile. */
    public RevisionPin duplicate() {
        requireOpen();
        pins.retain(revision);
        return new RevisionPin(pins, revision);
    }

    public void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the pin of revision " + revision + " is closed");
        }
    }

    @Override
    public void close() {
        if (CLOSED.compareAndSet(this, false, true)) {
            pins.release(revision);
        }
    }
}
