package io.jangada.node.internal.boot;

import java.util.function.LongSupplier;

/**
 * Measures how long a member's handshakes have made no progress. The wait counts from a step's
 * hand-over, because on a host the thread may hang in another group's fsync. Thread-safe.
 */
public final class HandshakeBacklog {
    private final LongSupplier clock;
    private int pending;
    private long progressAtNanos;

    HandshakeBacklog(LongSupplier clock) {
        this.clock = clock;
    }

    /** Counts {@code step} as pending until the returned task, which runs it, has ended. */
    public synchronized Runnable track(Runnable step) {
        if (pending++ == 0) {
            progressAtNanos = clock.getAsLong();
        }
        return () -> {
            try {
                step.run();
            } finally {
                onEnded();
            }
        };
    }

    private synchronized void onEnded() {
        pending--;
        progressAtNanos = clock.getAsLong();
    }

    /** How long steps have been pending while none has ended. */
    public synchronized long waitNanos() {
        return pending == 0 ? 0 : clock.getAsLong() - progressAtNanos;
    }
}
