package io.jangada.node.internal.disk;

import io.jangada.node.internal.wal.Lane;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Measures how long one {@link Lane} has had writes without making progress. The Raft thread starts
 * it, because the lane's thread may hang in another group's fsync. Any thread reads it without a
 * lock.
 */
public final class WriteTimer {
    private final LongSupplier nanoTime;
    private final AtomicInteger pending = new AtomicInteger();
    private volatile long busySinceNanos;
    private volatile long progressAtNanos;

    public WriteTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.progressAtNanos = nanoTime.getAsLong();
    }

    /** Called by the Raft thread, before the lane can see the write. */
    public void onQueued() {
        if (pending.get() == 0) {
            busySinceNanos = nanoTime.getAsLong();
        }
        pending.incrementAndGet();
    }

    /** Called by the lane after a step that has completed this many writes, possibly none. */
    public void onProgress(int completed) {
        progressAtNanos = nanoTime.getAsLong();
        pending.addAndGet(-completed);
    }

    /** The nanoseconds with queued writes since the last progress; 0 if none is queued. */
    public long elapsedNanos(long now) {
        return pending.get() == 0
                ? 0
                : Math.max(0, Math.min(now - busySinceNanos, now - progressAtNanos));
    }
}
