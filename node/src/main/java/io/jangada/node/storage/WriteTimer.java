package io.jangada.node.storage;

import java.util.function.LongSupplier;

/**
 * Measures how long the current disk write of one {@link Lane} has been in flight. The fields are
 * volatile because other threads read them.
 */
final class WriteTimer {
    private final LongSupplier nanoTime;
    private volatile long startNanos;
    private volatile boolean running;

    WriteTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void start() {
        startNanos = nanoTime.getAsLong();
        running = true;
    }

    void stop() {
        running = false;
    }

    /** When the latest write started. */
    long startNanos() {
        return startNanos;
    }

    /** Nanoseconds from the start of the write until {@code now}; 0 if none is in flight. */
    long elapsedNanos(long now) {
        return running ? Math.max(0, now - startNanos) : 0;
    }
}
