package io.jangada.node.internal.disk;

import io.jangada.node.storage.Lane;

import java.util.function.LongSupplier;

/**
 * Measures how long the current disk write of one {@link Lane} has been in flight. The fields are
 * volatile because other threads read them.
 */
public final class WriteTimer {
    private final LongSupplier nanoTime;
    private volatile long startNanos;
    private volatile boolean running;

    public WriteTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public void start() {
        startNanos = nanoTime.getAsLong();
        running = true;
    }

    public void stop() {
        running = false;
    }

    /** When the latest write started. */
    public long startNanos() {
        return startNanos;
    }

    /** Nanoseconds from the start of the write until {@code now}; 0 if none is in flight. */
    public long elapsedNanos(long now) {
        return running ? Math.max(0, now - startNanos) : 0;
    }
}
