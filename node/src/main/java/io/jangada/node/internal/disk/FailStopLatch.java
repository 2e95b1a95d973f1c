package io.jangada.node.internal.disk;

import io.jangada.node.storage.Journal;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Stops the write-ahead log at its first failure: reports that failure to the listener and stays
 * tripped from then on.
 *
 * <p>Atomic because any lane may fail, and only one failure may be reported.
 */
public final class FailStopLatch {
    private final AtomicReference<Journal.@Nullable Listener> listener;

    public FailStopLatch(Journal.Listener listener) {
        this.listener = new AtomicReference<>(listener);
    }

    public boolean hasFailed() {
        return listener.get() == null;
    }

    public void fail(String what, Throwable cause) {
        Journal.Listener first = listener.getAndSet(null);
        if (first != null) {
            first.failed(what, cause);
        }
    }
}
